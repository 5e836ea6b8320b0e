// Writes and loads `killed` in a release fixture: the nodes of a cluster after kill -9, the requests that they have
// acknowledged, and the store of a view and a consumer. A snapshot covers the first half of the requests.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { memoryStore } from '@ledgerline/client/memory';
import type { DevCluster } from '../../cmd/testkit/dev-cluster.ts';
import { packDirectory, prepareOnFixedPorts, unpackDirectory } from './fixture-cluster.ts';
import { takeSnapshot } from './format-5-history.ts';
import { startGateway } from './gateway.ts';
import { type CleanupScope, command, MAIN, READY_MS, ready, temporaryDirectory, until } from './processes.ts';
import { ALL_RELEASES, type Release, releasedVersion } from './released.ts';
import { REQUESTS } from './request-list.ts';
import { drainConsumer, spacesOf, updateView } from './stored-readers.ts';
import { booksOf, type KilledFixture, type Result, readFixtureJson, send, TYPES, writeFixtureJson } from './stored-requests.ts';

/** Each release has its own ports, below the range of `freePorts`. */
const BASE_PORT = 9600;
const NODES = 3;

export const killedFixtureOf = (commit: Release): string => `test/fixtures/release-${commit}/killed`;

export async function writeKilledFixture(scope: CleanupScope, commit: Release, nodes = NODES, listed = REQUESTS): Promise<void> {
  const [fixture, minor] = [killedFixtureOf(commit), ALL_RELEASES.indexOf(commit)];
  const { main, Ledgerline } = await releasedVersion(commit);
  const layout = { nodes, partitions: 1, basePort: BASE_PORT + NODES * minor };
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
  const accepted = listed.filter(({ since = 0, until: last = minor }) => since <= minor && minor <= last);
  for (const [at, { since: _since, until: _until, ...request }] of accepted.entries()) {
    const { key, message, outcome: _outcome, duplicate, ...rest } = await send(senders, request);
    assert.ok(duplicate !== true && [undefined, 'DECLINED'].includes(rest.code), `${JSON.stringify(request.input.key)}: ${message}`);
    const first: Result = Object.fromEntries(Object.entries(rest).filter(([, value]) => value !== undefined));
    const isKeyless = ['submit', 'transact'].includes(request.call) && request.input.key === undefined;
    // `open` takes no key.
    if (request.call !== 'open') requests.push({ ...request, input: isKeyless ? { ...request.input, key } : request.input, first });
    if (at !== accepted.length >> 1) continue;
    await takeSnapshot(ledger);
    if (minor > 0) for (const follow of [updateView, drainConsumer]) await follow(ledger, store, ['note']);
  }
  if (minor >= 2)
    await until('the due holds have expired', async () => (await ledger.accounts().get('ann'))?.heldDebits === (minor > 2 ? 95n : 90n));
  const books = await booksOf(ledger);
  await cluster.stop('SIGKILL');
  for (const id of cluster.ids()) await packDirectory({ from: cluster.dataDirectory(id), to: join(fixture, id) });
  await writeFixtureJson(join(fixture, 'requests.json'), { layout, books, requests } satisfies KilledFixture);
  if (minor > 0) await writeFixtureJson(join(fixture, 'readers.json'), await spacesOf(store));
}

/** Prepares a cluster of this build on the killed nodes. Starts no node. */
export async function loadKilledFixture(scope: CleanupScope, commit: Release): Promise<KilledFixture & { readonly cluster: DevCluster }> {
  const fixture = await readFixtureJson<KilledFixture>(join(killedFixtureOf(commit), 'requests.json'));
  const cluster = await prepareOnFixedPorts(scope, { ...fixture.layout, program: () => MAIN });
  for (const id of cluster.ids()) await unpackDirectory({ from: join(killedFixtureOf(commit), id), to: cluster.dataDirectory(id) });
  return { ...fixture, cluster };
}
