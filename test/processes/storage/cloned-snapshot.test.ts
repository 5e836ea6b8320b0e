// A clone of a node's volume has the same cluster id, so its snapshot passes for one of the node.
import assert from 'node:assert/strict';
import { copyFile, cp, readdir, rename } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { commandInProcess, commandsOf, ready, startCluster, temporaryDirectory, until } from '../../support/processes.ts';

test('backup save --from-data warns of a snapshot of a clone that displaces the log', async (context) => {
  const directory = await temporaryDirectory(context);
  const cluster = await startCluster(context, { nodes: 1 });
  const { run } = commandsOf(cluster);
  const [data, production] = [cluster.dataDirectory('n1'), join(directory, 'production')];
  const runNode = async (work: () => Promise<void>): Promise<void> => {
    cluster.startNode('n1');
    await ready(cluster);
    await work();
    await cluster.stop();
  };
  const submit = async (text: string) => assert.equal((await run('submit', text)).code, 0);
  const snapshot = async () => (await readdir(data, { recursive: true })).find((name) => name.endsWith('.snapshot'));
  await cluster.stop();
  await cp(data, join(directory, 'clone'), { recursive: true });
  await runNode(() => submit('real'));
  await rename(data, production);
  await rename(join(directory, 'clone'), data);
  await runNode(async () => {
    await submit('test');
    await run('snapshot', 'now');
    await until('the clone has a snapshot', async () => (await snapshot()) !== undefined);
  });
  const save = async (name: string) => {
    const { code, out, err } = await commandInProcess(['backup', 'save', join(directory, name), '--from-data', production]);
    assert.equal(code, 0, err);
    return out + err;
  };
  assert.match(await save('sound'), /nothing that was acknowledged is missing/);

  const name = (await snapshot()) ?? assert.fail('a snapshot');
  await copyFile(join(data, name), join(production, name));
  const report = await save('displaced');
  assert.match(report, /WARNING: the snapshot .* no log confirms.*ACKNOWLEDGED TRANSACTIONS MAY BE MISSING/s);
  assert.doesNotMatch(report, /nothing that was acknowledged is missing/);
});
