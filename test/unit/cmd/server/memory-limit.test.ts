// The memory limit of a node, and the accounts and holds that it admits under that limit.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdir, writeFile } from 'node:fs/promises';
import { totalmem } from 'node:os';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { fitToMemory, keyMemoryOf, memoryLimitOf } from '../../../../cmd/server/memory-limit.ts';
import { DEFAULT_STORAGE_OPTIONS } from '../../../../consensus/ports/storage-options.ts';
import type { AccountOperation } from '../../../../consensus/vocabulary/accounts.ts';
import type { SubmitResult } from '../../../../consensus/vocabulary/types.ts';
import { TestCluster } from '../../../support/node-cluster.ts';
import { temporaryDirectory } from '../../../support/processes.ts';

const MiB = 1024 ** 2;
const V1 = '5:cpu,cpuacct:/other\n4:memory:/pod/node\n0::/\n';
const V2 = '0::/pod/node\n';
const UNLIMITED = '9223372036854771712';

const CASES: readonly [name: string, groups: string, files: Record<string, string>, limit: number][] = [
  ['v2 in a container', '0::/\n', { 'memory.max': '4096' }, 4096],
  ['v2 with a limited parent', V2, { 'pod/node/memory.max': 'max', 'pod/memory.max': '4096' }, 4096],
  ['v2 with throttling', V2, { 'pod/node/memory.max': '8192', 'pod/node/memory.high': '4096' }, 4096],
  ['v2 without a limit', V2, { 'pod/node/memory.max': 'max', 'other/memory.max': '4096' }, totalmem()],
  ['v1 on a host', V1, { 'memory/pod/node/memory.limit_in_bytes': '4096', 'memory/memory.limit_in_bytes': UNLIMITED }, 4096],
  ['v1 in a container', V1, { 'memory/memory.limit_in_bytes': '4096' }, 4096],
  ['v1 with a hidden parent', V1, { 'memory/memory.stat': 'rss 1\nhierarchical_memory_limit 4096' }, 4096],
  ['v1 without a limit', V1, { 'memory/memory.limit_in_bytes': UNLIMITED }, totalmem()],
];

for (const [name, groups, files, limit] of CASES) {
  test(`the limit is read from cgroup ${name}`, async (t) => {
    const root = await temporaryDirectory(t);
    const write = async (file: string, text: string): Promise<void> => {
      await mkdir(dirname(join(root, file)), { recursive: true });
      await writeFile(join(root, file), text);
    };
    await write('proc/7/cgroup', groups);
    for (const [file, text] of Object.entries(files)) await write(`sys/fs/cgroup/${file}`, `${text}\n`);
    assert.equal(memoryLimitOf(7, root), limit);
  });
}

test('the default fits the limit, and a configured value is kept', () => {
  const defaults = [256, 1024, 2048, 3328].map((limit) => fitToMemory(DEFAULT_STORAGE_OPTIONS, limit * MiB).accountsMemoryBytes);
  assert.deepEqual(defaults, [32 * MiB, 384 * MiB, 896 * MiB, undefined]);
  const configured = { ...DEFAULT_STORAGE_OPTIONS, accountsMemoryBytes: 2048 * MiB };
  assert.equal(fitToMemory(configured, 4352 * MiB), configured);
  assert.equal(fitToMemory(configured, 1024 * MiB).accountsMemoryBytes, 2048 * MiB);
});

test('a configured value that may not fit applies while memory is free, and never allows less than the default', () => {
  const configured = { ...DEFAULT_STORAGE_OPTIONS, accountsMemoryBytes: 2048 * MiB };
  const ceilings = (usedBytes: number) => fitToMemory(configured, 1200 * MiB, () => 900 * MiB).accountCeilings?.(usedBytes);
  assert.deepEqual(ceilings(700 * MiB), { accounts: 800 * MiB, holds: 900 * MiB });
  assert.deepEqual(ceilings(0), { accounts: 472 * MiB, holds: 590 * MiB });
});

// Every node measures its memory on a timer, where an exception would stop it.
test('a process without a free file descriptor uses its last measurement', () => {
  const script = `
    import { openSync } from 'node:fs';
    import { fitToMemory } from '${new URL('../../../../cmd/server/memory-limit.js', import.meta.url)}';
    const { stdout } = process;
    const { accountCeilings } = fitToMemory({ accountsMemoryBytes: 2 ** 31 }, 2 ** 30);
    const { hasRoomForHolds } = fitToMemory({}, 2 ** 30);
    const before = accountCeilings(0).accounts;
    try { for (;;) openSync('/dev/null'); } catch {}
    stdout.write([Math.abs(accountCeilings(0).accounts - before) < 2 ** 22, hasRoomForHolds(2 ** 28)].join());`;
  const command = ['-c', 'ulimit -n 64 && exec "$@"', 'sh', process.execPath, '--input-type=module', '-e', script];
  assert.equal(execFileSync('sh', command, { encoding: 'utf8' }), 'true,true');
});

test('only the default budget of the key index lets final runs exceed it', () => {
  assert.deepEqual(keyMemoryOf({}, 2000 * MiB), { bytes: 400 * MiB, backlogBytes: 1500 * MiB });
  assert.deepEqual(keyMemoryOf({ keyMemoryBytes: MiB }, 2000 * MiB), { bytes: MiB, backlogBytes: MiB });
});

test('a ledger above the default starts, refuses accounts, and places holds while memory is free', async (t) => {
  const cluster = await TestCluster.started(1);
  t.after(() => cluster.close());
  const submit = async (...operations: AccountOperation[]): Promise<string> => {
    const submission = cluster.submission();
    const stream = cluster.partition(await cluster.leading()).openSubmitStream();
    const accounts = { operations, keyBytes: submission.key.id };
    const result = await cluster.resolved(
      new Promise<SubmitResult>((resolve) => stream.submit([{ ...submission, accounts }], (_, one) => resolve(one))),
    );
    return result.kind === 'refused' ? result.code : 'committed';
  };
  const open = (id: string) => ({ kind: 'open', id, asset: 'EUR/2', min: null, max: null, metadata: '' }) as const;
  const hold = (n: number) =>
    ({ kind: 'hold', hold: { id: `h${n}`, digest: new Uint8Array(16).fill(n) }, from: 'a0', to: 'a1', amount: 1n }) as const;
  assert.equal(await submit(...Array.from({ length: 50 }, (_, at) => open(`a${at}`))), 'committed');
  await cluster.stop(cluster.host(1));
  // The default is then 2 KiB, and the share of holds is enough for one.
  let processBytes = 16 * 1024;
  Object.assign(
    cluster.storage,
    fitToMemory(cluster.storage, 16 * 1024, () => processBytes),
  );
  await cluster.start(cluster.host(1));
  assert.equal(await submit(open('new'), hold(1)), 'ACCOUNTS_FULL');
  assert.equal(await submit(open('a0'), hold(1)), 'committed');
  assert.equal(await submit(hold(2)), 'ACCOUNTS_FULL');
  assert.deepEqual([await submit({ kind: 'release', hold: hold(1).hold }), await submit(hold(3))], ['committed', 'committed']);
  processBytes = 8 * 1024;
  assert.equal(await submit(hold(2)), 'committed');
  assert.equal(await submit(open('new')), 'ACCOUNTS_FULL');
});
