// `restore --replace` and `backup abandon-restore` against running nodes.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { cp, readdir, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { Ledgerline } from '@ledgerline/client';
import { DevCluster, type DevClusterOptions } from '../../../cmd/testkit/dev-cluster.ts';
import { drillUnlessReplacing, liftDrill } from '../../support/drill.ts';
import { needs } from '../../support/prerequisites.ts';
import { Cleanups, commandInProcess, READY_MS, ready, startCluster, temporaryDirectory, until } from '../../support/processes.ts';
import { LAST_RELEASE, releasedVersion } from '../../support/released.ts';
import { TestS3 } from '../../support/s3.ts';

type Options = Parameters<typeof commandInProcess>[1];

const NO_WAIT = { sleep: async () => undefined };

async function sitesOf(context: TestContext) {
  const cleanups = new Cleanups();
  context.after(() => cleanups.run());
  const directory = await temporaryDirectory(cleanups);
  const path = (name: string) => join(directory, name);
  const urlOf = (name: string) => `file://${path(name)}-archive`;
  return {
    ...{ path, urlOf, cleanups },
    async prepare(name: string, options: Partial<DevClusterOptions> = {}) {
      const defaults = { nodes: 1, partitions: 1, basePort: 0, archive: { url: urlOf(name) }, onUnexpectedExit() {} };
      const cluster = await DevCluster.prepare({ ...defaults, directory: path(name), ...options });
      cleanups.after(() => cluster.stop('SIGKILL'));
      return cluster;
    },
    async start(cluster: DevCluster) {
      for (const id of cluster.ids()) cluster.startNode(id);
      const ledger = await Ledgerline.connect(cluster.url, { deadlineMs: READY_MS, defaultDeadlineMs: READY_MS });
      cleanups.after(() => ledger.close());
      await ready(cluster);
      return ledger;
    },
  };
}

async function succeeds(words: readonly string[], options?: Options): Promise<string> {
  const { code, out, err } = await commandInProcess(words, options);
  assert.equal(code, 0, err);
  return out;
}

async function restore(cluster: DevCluster, words: readonly string[], options?: Options) {
  return JSON.parse(
    await succeeds(['restore', ...words, ...drillUnlessReplacing(words), '--config', cluster.configFile('n1'), '-o', 'json'], options),
  );
}

function abandon(old: DevCluster, words: readonly string[] = [], options?: Options) {
  return commandInProcess(['backup', 'abandon-restore', '--config', old.configFile('n1'), ...words], options);
}

function write(ledger: Ledgerline, key: string, options: { readonly partition?: number; readonly signal?: AbortSignal } = {}) {
  const { partition = 1, ...call } = options;
  return ledger.submit({ type: 'payment', data: 'paid', key, partition }, call);
}

function archived(ledger: Ledgerline, offset: number): Promise<void> {
  return until(`offset ${offset} is archived`, async () =>
    (await ledger.status()).partitions.every(({ nodes }) => nodes.some(({ storage }) => (storage?.archive?.offset ?? -1) >= offset)),
  );
}

function stopped(cluster: DevCluster): Promise<void> {
  return until('the fenced nodes have exited', () => !cluster.ids().some((id) => cluster.isRunning(id)));
}

async function checkRefusesToStart(cluster: DevCluster): Promise<void> {
  cluster.startNode('n1');
  await until('the node refuses', async () => {
    const { code, err } = await commandInProcess(['submit', 'payment', '--timeout', '1s'], {
      url: `ledgerline://${cluster.nodes()[0]?.client}`,
    });
    assert.notEqual(code, 0, 'a replaced node has committed a transaction');
    return err.includes('a restore has replaced this cluster');
  });
  await cluster.stop();
}

for (const [name, options] of Object.entries({
  'one node': {},
  'three nodes with two partitions': { nodes: 3, partitions: 2 },
  'three nodes that acknowledge early': { nodes: 3, acknowledge: 'received' },
} as const))
  test(`a restore has everything that was acknowledged by ${name}`, async (context) => {
    const { prepare, start, urlOf } = await sitesOf(context);
    const old = await prepare('old', options);
    const ledger = await start(old);
    const stop = new AbortController();
    const writers = Array.from({ length: ledger.partitions }, async (_, at) => {
      let offset = 0;
      const target = { partition: at + 1, signal: AbortSignal.any([stop.signal, context.signal]) };
      for (let count = 0; !target.signal.aborted; await sleep(40))
        ({ offset } = await write(ledger, `payment-${count++}`, target).catch(() => ({ offset })));
      return offset;
    });
    await archived(ledger, 1);
    const next = await prepare('next', { partitions: ledger.partitions });
    const { partitions } = await restore(next, [urlOf('old'), '--replace'], { sleep: () => stopped(old) }).finally(() => stop.abort());
    for (const [at, offset] of (await Promise.all(writers)).entries())
      assert.ok(partitions[at].lastOffset >= offset, `offset ${offset} was acknowledged, and ${partitions[at].lastOffset} restored`);
  });

test('a running node of the last release stops at the mark', { skip: needs('the release history') }, async (context) => {
  const { prepare, start, urlOf } = await sitesOf(context);
  const { main } = await releasedVersion(LAST_RELEASE);
  const old = await prepare('old', { program: () => main });
  const ledger = await start(old);
  await archived(ledger, (await write(ledger, 'first')).offset);
  assert.equal((await restore(await prepare('next'), [urlOf('old'), '--replace'], { sleep: () => stopped(old) })).fenced, true);
  await checkRefusesToStart(old);
});

test('backups fence their cluster beside a running drill, and in two restores in a row', async (context) => {
  const { prepare, start, urlOf, path } = await sitesOf(context);
  const [old, drill, second, third] = [await prepare('old'), await prepare('drill'), await prepare('second'), await prepare('third')];
  const ledger = await start(old);
  await archived(ledger, (await write(ledger, 'first')).offset);
  await restore(drill, [urlOf('old')]);
  await liftDrill(drill.dataDirectory('n1'));
  const rehearsal = await start(drill);
  await write(ledger, 'during the drill');
  for (const key of ['a', 'b']) await write(rehearsal, key);
  await archived(rehearsal, 3);
  await old.stop('SIGKILL');

  await succeeds(['backup', 'save', path('left'), '--from-data', old.dataDirectory('n1')]);
  assert.deepEqual((await restore(second, [path('left'), '--replace'])).marked, [urlOf('old')]);
  await checkRefusesToStart(old);
  await archived(await start(second), 2);
  await succeeds(['backup', 'save', path('online')], { url: second.url });
  await second.stop('SIGKILL');
  assert.deepEqual((await restore(third, [path('online'), '--replace'])).marked, [urlOf('second')]);
  await archived(await start(third), 2);
  await third.stop('SIGKILL');
  assert.match((await abandon(old)).err, /may have transactions that this cluster lacks/);

  const discard = ['second', 'third'].flatMap((name) => ['--discard', urlOf(name)]);
  const { marked } = await restore(await prepare('fourth'), [path('left'), '--replace', ...discard]);
  assert.deepEqual(marked, ['third', 'second', 'old'].map(urlOf));
});

test('no expiry, reconciliation record or resume key blocks abandoning a restore', async (context) => {
  const { prepare, start, urlOf, path } = await sitesOf(context);
  const keyFile = path('next.key');
  await writeFile(keyFile, randomBytes(32).toString('hex'));
  const old = await prepare('old');
  const next = await prepare('next', { archive: { url: urlOf('next'), keyFile }, hasClockControl: true });
  const ledger = await start(old);
  await ledger.accounts().open(['bank', 'shop'].map((id) => ({ id, asset: 'EUR/2', min: null })));
  for (const key of ['a', 'b']) await ledger.accounts().hold({ key, from: 'bank', to: 'shop', amount: 1n, expiresInMs: 600_000 });
  const end = await ledger.committedOffset();
  await archived(ledger, end);
  await succeeds(['backup', 'save', path('backup')], { url: old.url });
  await old.stop();
  await restore(next, [path('backup'), '--replace']);
  await next.setClockSkew('n1', 700_000);
  const restored = await start(next);
  await using operator = await Ledgerline.connect(next.url, { reconcile: true });
  await operator.accounts().release({ key: 'release-a', hold: 'a' });
  assert.equal((await commandInProcess(['reconcile', path('backup'), '--apply'], { url: next.url })).code, 9);
  await succeeds(['resume'], { url: next.url });
  await archived(restored, end + 6);
  await next.stop();

  assert.match((await abandon(old)).err, /cannot read .*no key was given/);
  const { code, err } = await abandon(old, ['--key-file', keyFile]);
  assert.equal(code, 0, err);
  await write(await start(old), 'after the return');
  await checkRefusesToStart(next);
});

test('a write while the restored cluster stops keeps the old one fenced', async (context) => {
  const { prepare, start, urlOf } = await sitesOf(context);
  const [old, next] = [await prepare('old'), await prepare('next')];
  const ledger = await start(old);
  await archived(ledger, (await write(ledger, 'first')).offset);
  await old.stop();
  await restore(next, [urlOf('old'), '--replace']);
  const restored = await start(next);
  await commandInProcess(['reconcile', urlOf('old')], { url: next.url });
  await succeeds(['resume'], { url: next.url });
  await archived(restored, 2);
  await restored.resolve('order-1');
  await next.stop();
  // The upload of that void arrives during the wait.
  const directory = fileURLToPath(urlOf('next'));
  const last = join(
    directory,
    (await readdir(directory, { recursive: true }))
      .filter((name) => name.endsWith('.chunk'))
      .sort()
      .at(-1) ?? '',
  );
  await rename(last, `${directory}.late`);
  let uploaded: Promise<void> | undefined;
  const { err } = await abandon(old, [], { sleep: () => (uploaded ??= rename(`${directory}.late`, last)) });
  for (const refusal of [err, (await abandon(old)).err]) assert.match(refusal, /may have transactions .*both clusters are fenced/s);
  assert.equal((await abandon(next)).code, 0);
  await write(await start(next), 'kept');
  await checkRefusesToStart(old);
});

test('the flags select the store of the mark, and read-only access does not fence', { skip: needs('SeaweedFS') }, async (context) => {
  const { prepare, start, cleanups } = await sitesOf(context);
  const s3 = await TestS3.start(cleanups);
  const url = s3.newUrl();
  const old = await prepare('old', { archive: { url }, env: s3.env });
  const ledger = await start(old);
  await archived(ledger, (await write(ledger, 'first')).offset);
  await old.stop();
  const proxy = await s3.proxy(cleanups);
  const words = [url, '--replace', '--s3-endpoint', proxy.endpoint];
  const next = await prepare('next', { archive: { url: s3.newUrl(), endpoint: s3.endpoint } });
  await assert.rejects(restore(next, words, { env: s3.readOnlyEnv }), /archive.url is not writable/);
  assert.equal((await restore(await prepare('local'), words, { env: s3.readOnlyEnv })).fenced, false);
  proxy.requests.length = 0;
  assert.equal((await restore(next, words, { env: s3.env })).fenced, true);
  assert.ok(proxy.requests.some((request) => request.method === 'PUT' && request.url.includes('notice-1.json')));
  await checkRefusesToStart(old);
});

test('a copy of the archive, and a backup at a URL, fence only through the archive that the nodes read', async (context) => {
  const { prepare, start, urlOf, path } = await sitesOf(context);
  const [old, next] = [await prepare('old'), await prepare('next')];
  const ledger = await start(old);
  await archived(ledger, (await write(ledger, 'first')).offset);
  await succeeds(['backup', 'save', urlOf('saved')], { url: old.url });
  await cp(path('old-archive'), path('copy-archive'), { recursive: true });
  await archived(ledger, (await write(ledger, 'second')).offset);
  await old.stop();
  for (const source of [urlOf('saved'), urlOf('copy')]) {
    await assert.rejects(restore(next, [source, '--replace'], NO_WAIT), /the ledger continued in \S+old-archive/);
    const { fenced, marked } = await restore(next, [source, '--replace', '--discard', urlOf('old')], NO_WAIT);
    assert.deepEqual([fenced, marked], [true, [urlOf('old'), source]]);
  }
  await rename(path('old-archive'), path('lost'));
  const reusing = await prepare('reusing', { archive: { url: urlOf('old') } });
  for (const cluster of [next, reusing]) {
    const { notFenced } = await restore(cluster, [urlOf('copy'), '--replace', '--discard', urlOf('next')], NO_WAIT);
    assert.match(notFenced.join(), /old-archive/);
  }
});

test('a backup at a URL does not fence a cluster without an archive', async (context) => {
  const { prepare, urlOf } = await sitesOf(context);
  const { url } = await startCluster(context, { nodes: 1, partitions: 1 });
  await succeeds(['submit', 'payment'], { url });
  await succeeds(['backup', 'save', urlOf('saved')], { url });
  assert.equal((await restore(await prepare('next'), [urlOf('saved'), '--replace'], NO_WAIT)).fenced, false);
});
