// The final check of a key index with levels: every node fills its gaps and repairs its blocks, and its index
// then has exactly the committed records up to its applied offset.
import { KeysUnavailableError } from '../../consensus/ports/errors.ts';
import type { KeyRows } from '../../consensus/vocabulary/key-rows.ts';
import type { SimNode } from './sim-node.ts';
import type { SimPartition, World } from './world.ts';

const FETCHING_MS = 20_000;
const RETRY_MS = 200;

export async function compareKeys(world: World, nodes: readonly SimNode[]): Promise<void> {
  for (const partition of world.partitions) {
    const waiting = new Set(nodes.map(({ id }) => id));
    const compare = async (node: SimNode) => {
      while (!(await maybeCompare(node, partition))) await world.sleep(RETRY_MS);
      waiting.delete(node.id);
    };
    for (const node of nodes)
      compare(node).catch((error: unknown) => world.report('key-index', `${node.id} cannot read its keys: ${error}`));
    await world.until(
      world.scheduler.now + FETCHING_MS,
      () => waiting.size === 0,
      () => world.report('key-index', `keys are still missing on ${[...waiting].join('+')} after ${FETCHING_MS} ms: ${world.describe()}`),
    );
  }
}

/** The scan also makes the node notice its corrupt blocks. */
async function maybeCompare(node: SimNode, { number, checker }: SimPartition): Promise<boolean> {
  const runs = node.keys?.index?.partition(number);
  if (runs === undefined || runs.isMissing) return false;
  const { appliedOffset } = runs;
  const view = runs.view();
  try {
    const chunks: KeyRows[] = [];
    for await (const rows of view) chunks.push(new Uint8Array(rows));
    checker.keys.compareIndex(node.id, Buffer.concat(chunks), appliedOffset);
    return true;
  } catch (error) {
    if (error instanceof KeysUnavailableError) return false;
    throw error;
  } finally {
    await view.close();
  }
}
