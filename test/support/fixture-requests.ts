// Writes and loads `killed` in a release fixture: the nodes of a cluster after kill -9, the requests that they have
// acknowledged, and the store of a view and a consumer. A snapshot covers the first half of the requests.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { memoryStore } from '@ledgerline/client/memory';
import type { DevCluster } from '../../cmd/testkit/dev-cluster.ts';
import { packDirectory, prepareOnFixedPorts, unpackDirectory } from './fixture-cluster.ts';
import { takeSnapshot } from './format-5-history.ts';
import { startGateway } from './gateway.ts';
import { type CleanupScope, command, commandInProcess, MAIN, READY_MS, ready, temporaryDirectory, until } from './processes.ts';
import { ALL_RELEASES, type Release, releasedVersion, type SupportedRelease } from './released.ts';
import { HELD_AT_END, REQUESTS } from './request-list.ts';
import { drainConsumer, spacesOf, updateView } from './stored-readers.ts';
import { booksOf, type KilledFixture, type Result, readFixtureJson, send, TYPES, writeFixtureJson } from './stored-requests.ts';

/** Each release has its own ports, below the range of `freePorts`. */
const BASE_PORT = 9600;
const NODES = 3;

export const killedFixtureOf = (commit: Release): string => `test/fixtures/release-${commit}/killed`;

export async function writeKilledFixture(scope: CleanupScope, commit: SupportedRelease): Promise<void> {
  const fixture = killedFixtureOf(commit);
  const { main, Ledgerline } = await releasedVersion(commit);
  const layout = { nodes: NODES, partitions: 1, basePort: BASE_PORT + NODES * ALL_RELEASES.indexOf(commit) };
  const cluster = await prepareOnFixedPorts(scope, { ...layout, program: () => main });
  for (const id of cluster.ids()) cluster.startNode(id);
  await ready(cluster, { everyNode: true });
  await using ledger = await Ledgerline.connect(cluster.url, { deadlineMs: READY_MS, defaultDeadlineMs: READY_MS, types: TYPES });
  let gateway: ReturnType<typeof startGateway> | undefined;
  const senders = {
    ledger,
    async http() {
      gateway ??= startGateway(scope, cluster, { program: main });
      return (await gateway).http;
    },
    command: (args: readonly string[]) => command(args, { url: cluster.url, program: main }),
    scratch: await temporaryDirectory(scope),
  };
  const store = memoryStore<number>();
  const requests: KilledFixture['requests'][number][] = [];
  for (const [at, request] of REQUESTS.entries()) {
    const { key, message, outcome: _outcome, duplicate, ...rest } = await send(senders, request);
    assert.ok(duplicate !== true && [undefined, 'DECLINED'].includes(rest.code), `${JSON.stringify(request.input.key)}: ${message}`);
    const first: Result = Object.fromEntries(Object.entries(rest).filter(([, value]) => value !== undefined));
    const isKeyless = ['submit', 'transact'].includes(request.call) && request.input.key === undefined;
    // `open` takes no key.
    if (request.call !== 'open') requests.push({ ...request, input: isKeyless ? { ...request.input, key } : request.input, first });
    if (at !== REQUESTS.length >> 1) continue;
    await takeSnapshot(ledger);
    for (const follow of [updateView, drainConsumer]) await follow(ledger, store, ['note']);
  }
  await until('the due holds have expired', async () => (await ledger.accounts().get('ann'))?.heldDebits === HELD_AT_END);
  const books = await booksOf(ledger);
  await cluster.stop('SIGKILL');
  for (const id of cluster.ids()) await packDirectory({ from: cluster.dataDirectory(id), to: join(fixture, id) });
  await writeFixtureJson(join(fixture, 'requests.json'), { layout, books, requests } satisfies KilledFixture);
  await writeFixtureJson(join(fixture, 'readers.json'), await spacesOf(store));
}

/** Prepares a cluster of this build on the killed nodes. Starts no node. */
export async function loadKilledFixture(scope: CleanupScope, commit: Release): Promise<KilledFixture & { readonly cluster: DevCluster }> {
  const fixture = await readFixtureJson<KilledFixture>(join(killedFixtureOf(commit), 'requests.json'));
  const cluster = await prepareOnFixedPorts(scope, { ...fixture.layout, program: () => MAIN });
  for (const id of cluster.ids()) await unpackDirectory({ from: join(killedFixtureOf(commit), id), to: cluster.dataDirectory(id) });
  return { ...fixture, cluster };
}

/** Combines the killed nodes into a backup, and returns its path. Unlike their cluster, it needs no fixed ports. */
export async function salvageKilledFixture(scope: CleanupScope, commit: Release): Promise<string> {
  const { layout } = await readFixtureJson<KilledFixture>(join(killedFixtureOf(commit), 'requests.json'));
  const directory = await temporaryDirectory(scope);
  const ids = Array.from({ length: layout.nodes }, (_, at) => `n${at + 1}`);
  for (const id of ids) await unpackDirectory({ from: join(killedFixtureOf(commit), id), to: join(directory, id) });
  const sources = ids.flatMap((id) => ['--from-data', join(directory, id)]);
  const { code, err } = await commandInProcess(['backup', 'save', join(directory, 'backup'), ...sources]);
  assert.equal(code, 0, err);
  return join(directory, 'backup');
}
