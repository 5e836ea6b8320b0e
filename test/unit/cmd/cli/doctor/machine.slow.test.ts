// The machine checks of `ledgerline doctor --config`, with real faults: ports in use, bad certificates, a corrupt log
// and a slow disk.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { chmod, cp, mkdir, readdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { ServerCredentials } from '@grpc/grpc-js';
import { stringify } from 'yaml';
import { certificateFindings } from '../../../../../cmd/cli/doctor/certificates.ts';
import { machineClockFindings } from '../../../../../cmd/cli/doctor/clocks.ts';
import { configurationFindings, machineVersionFindings } from '../../../../../cmd/cli/doctor/configuration.ts';
import { openFilesFindings, spaceFindings, syncFindings } from '../../../../../cmd/cli/doctor/disk.ts';
import { diagnoseMachine, MACHINE_CHECKS } from '../../../../../cmd/cli/doctor/doctor.ts';
import type { Finding } from '../../../../../cmd/cli/doctor/finding.ts';
import { keyIndexFindings } from '../../../../../cmd/cli/doctor/key-index.ts';
import { logFileFindings, machineLogFindings } from '../../../../../cmd/cli/doctor/log.ts';
import { memoryFindings } from '../../../../../cmd/cli/doctor/memory.ts';
import { portFindings, protectionFindings } from '../../../../../cmd/cli/doctor/ports.ts';
import { type Machine, machineOf } from '../../../../../cmd/cli/doctor/subjects.ts';
import { readChecked } from '../../../../../cmd/server/check-config.ts';
import { ensureCertificates } from '../../../../../cmd/shared/authority.ts';
import { freePorts } from '../../../../../cmd/testkit/dev-cluster.ts';
import type { Disk } from '../../../../../consensus/ports/disk.ts';
import { nodeDisk } from '../../../../../log/disk/node-disk.ts';
import { RunDirectory } from '../../../../../log/keys/run-directory.ts';
import { writeManifest } from '../../../../../log/keys/run-manifest.ts';
import { ClientServer } from '../../../../../rpc/clients/client-server.ts';
import { runOptions } from '../../../../support/key-runs.ts';
import { has, needs } from '../../../../support/prerequisites.ts';
import { temporaryDirectory } from '../../../../support/processes.ts';

const DAY_MS = 86_400_000;

interface Settings {
  readonly voters?: number;
  readonly sections?: Readonly<Record<string, unknown>>;
}

/** Writes a configuration for n1 on free ports. Returns its path, and the client and peer port of each node. */
async function configure(directory: string, { voters = 3, sections = {} }: Settings = {}) {
  const ports = await freePorts(2 * voters);
  const initialMembers = Array.from({ length: voters }, (_, at) => ({
    id: `n${at + 1}`,
    client: `127.0.0.1:${ports[2 * at]}`,
    peer: `127.0.0.1:${ports[2 * at + 1]}`,
  }));
  const file = join(directory, 'node.yaml');
  await writeFile(file, stringify({ node: { id: 'n1', data: 'data' }, cluster: { initialMembers }, ...sections }));
  return { file, ports };
}

async function machineIn(context: TestContext, settings?: Settings): Promise<Machine & { readonly ports: readonly number[] }> {
  const { file, ports } = await configure(await temporaryDirectory(context), settings);
  return { ...(await machineOf(await readChecked(file, {}), {})), ports };
}

const silent = {
  env: {},
  streams: { out: () => undefined, err: () => undefined },
  signal: new AbortController().signal,
  isTerminal: false,
};

/** Joins the results and messages of the findings. */
function summary(findings: readonly Finding[]): string {
  return findings
    .map((one) => ('remedy' in one ? `${one.result} ${one.message}: ${one.remedy}` : `${one.result} ${one.message}`))
    .join('\n');
}

test('before the first start, a healthy machine fails no check, every check reports, and no file is left behind', async (context) => {
  const directory = await temporaryDirectory(context);
  const { file } = await configure(directory);
  const found = await diagnoseMachine(file, silent);
  // The actual speed of this disk is irrelevant to the test.
  assert.deepEqual(
    found.filter(({ check, result }) => result === 'FAIL' && check !== 'disk speed'),
    [],
  );
  const applicable = MACHINE_CHECKS.map(({ name }) => name).filter(
    (name) => !['key index', 'archive', 'retention', 'history'].includes(name),
  );
  assert.deepEqual([...new Set(found.map(({ check }) => check))], ['configuration', ...applicable]);
  assert.deepEqual(await readdir(directory), ['node.yaml']);
});

test('an invalid configuration is the only finding', async (context) => {
  const directory = await temporaryDirectory(context);
  const { file } = await configure(directory, { sections: { node: { id: 'n9', data: 'data' } } });
  const [only, ...others] = await diagnoseMachine(file, silent);
  assert.equal(only?.result, 'FAIL');
  assert.match(only?.message ?? '', /node\.id: expected one of cluster\.initialMembers/);
  assert.deepEqual(others, []);
  await configure(directory);
  await mkdir(join(directory, 'data'));
  await writeFile(join(directory, 'data', 'letter.txt'), '');
  assert.match(
    summary(await diagnoseMachine(file, silent)),
    /^FAIL this is not a Ledgerline data directory.*letter\.txt\): Give the node a directory of its own$/,
  );
});

test('a directory of another user is reported', async (context) => {
  const directory = await temporaryDirectory(context);
  const { file } = await configure(directory);
  await chmod(directory, 0o755);
  await mkdir(join(directory, 'data'), { mode: 0o000 });
  const isRoot = has('root');
  // Root bypasses file permissions.
  if (isRoot) process.seteuid?.(65_534);
  try {
    assert.match(summary(await diagnoseMachine(file, silent)), /^FAIL .*permission denied.*: run this as the user of the node/);
  } finally {
    if (isRoot) process.seteuid?.(0);
  }
});

test('a single voter or an even number of voters causes a warning', async (context) => {
  const voters = async (count: number) => {
    const { file } = await configure(await temporaryDirectory(context), { voters: count });
    return summary(configurationFindings(await readChecked(file, {})));
  };
  assert.match(await voters(4), /\nWARN .* 4 voters, and tolerates the loss of 1, the same as with 3/);
  assert.match(await voters(1), /\nWARN .* one voter: if that node fails, no client can write/);
  assert.doesNotMatch(await voters(3), /WARN/);
});

test('low disk space, or none beyond the reserve, is reported', async (context) => {
  const machine = await machineIn(context);
  const free = Number(/^\w+ ([\d.]+) GiB/.exec(summary(await spaceFindings(machine)))?.[1] ?? 0) * 1024 ** 3;
  const withReserve = (spaceReserveBytes: number): Machine => {
    const { config } = machine;
    return { ...machine, config: { ...config, storage: { ...config.storage, spaceReserveBytes } } };
  };
  assert.match(summary(await spaceFindings(withReserve(free + 1024 ** 3))), /^FAIL .*must stay free: the node refuses transactions/);
  assert.match(summary(await spaceFindings(withReserve(Math.max(0, free - 1024 ** 3 / 2)))), /^WARN .*space is low/);
});

/** The real disk, with `ms` of extra latency on each write. */
function slowDisk(ms: number): Disk {
  const disk = nodeDisk();
  return {
    ...disk,
    async open(path, options) {
      const file = await disk.open(path, options);
      return {
        size: () => file.size(),
        read: (position, length) => file.read(position, length),
        sync: () => file.sync(),
        close: () => file.close(),
        async write(position, parts) {
          await sleep(ms);
          await file.write(position, parts);
        },
      };
    },
  };
}

test('slow fsyncs are reported, as are fsyncs too slow for a stable leader', async (context) => {
  const machine = await machineIn(context);
  assert.match(summary(await syncFindings({ ...machine, disk: slowDisk(260) })), /^FAIL a synced write takes \d{3,}\./);
  // A busy disk may even fail here.
  assert.match(summary(await syncFindings({ ...machine, disk: slowDisk(20) })), /^(?:WARN|FAIL) .*every transaction waits for an fsync/);
});

test('a port in use is reported, unless the node itself holds it', async (context) => {
  const machine = await machineIn(context, { sections: { metrics: { listen: 1 } } });
  const { listen } = machine.config;
  const server = await formingNode(context, listen.client);
  const taken: Machine = { ...machine, config: { ...machine.config, metrics: { listen: listen.client } } };
  assert.match(summary(await portFindings(taken)), /^FAIL .* is in use.*listen\.client in .*\nFAIL .* is in use.*metrics\.listen in /);
  assert.match(summary(await portFindings({ ...taken, pid: 17 })), /^OK the node runs as process 17, and has /);
  await server.close();
  assert.match(summary(await portFindings(taken)), /^OK .* can be opened$/);
});

test('ports exposed without TLS are reported', async (context) => {
  const { config } = await machineIn(context);
  const findings = (subject: object) => summary(protectionFindings({ config, env: {}, pid: undefined, ...subject }));
  assert.match(findings({}), /^OK there is no TLS, and only this machine/);
  const open = { ...config, listen: { ...config.listen, client: '0.0.0.0:7401' } };
  assert.match(findings({ config: open }), /^FAIL .*has no tls section/);
  for (const more of [{ pid: 1 }, { env: { LEDGERLINE_PLAINTEXT: 'accepted' } }])
    assert.match(findings({ config: open, ...more }), /^WARN any client that can reach 0\.0\.0\.0:7401 can read and write/);
  assert.match(findings({ config: { ...open, tls: { ca: '', certificate: '', key: '' } } }), /^OK/);
});

test('expiring, expired, mismatched and insufficiently protected certificates are reported', async (context) => {
  const directory = await temporaryDirectory(context);
  const [own, other] = [join(directory, 'own'), join(directory, 'other')];
  for (const one of [own, other]) await ensureCertificates(one, { nodes: ['n1', 'n2'], days: 90 });
  const tls = { ca: join(own, 'ca.crt'), certificate: join(own, 'n1.crt'), key: join(own, 'n1.key') };
  const machine = await machineIn(context, { sections: { tls } });
  const after = async (days: number) => summary(await certificateFindings({ ...machine, now: () => Date.now() + days * DAY_MS }));
  assert.match(await after(0), /^OK .*n1\.crt is valid for 89 more days$/);
  assert.match(await after(80), /^WARN the certificate of 'n1', or its CA, expires in 9 days/);
  assert.match(await after(91), /^FAIL the certificate of 'n1', or its CA, has expired/);
  assert.match(await after(-1), /^FAIL the certificate of 'n1' is valid only from .*/);
  await chmod(tls.key, 0o644);
  assert.match(await after(0), /^WARN other users may read .*n1\.key: chmod 600/);
  const with_ = async (files: Partial<typeof tls>) =>
    summary(await certificateFindings({ ...machine, config: { ...machine.config, tls: { ...tls, ...files } } }));
  assert.match(await with_({ ca: join(other, 'ca.crt') }), /^FAIL other nodes will refuse this one: .*is from a CA/);
  assert.match(
    await with_({ certificate: join(own, 'n2.crt'), key: join(own, 'n2.key') }),
    /^FAIL .*n2\.crt: the certificate belongs to 'n2'/,
  );
  assert.match(await with_({ key: join(own, 'n2.key') }), /^FAIL .*cannot be used together/);
  assert.match(await with_({ key: join(own, 'none.key') }), /^FAIL .*cannot be read/);
});

/** Serves the client port of a node that is waiting to bootstrap. */
async function formingNode(context: TestContext, address: string): Promise<ClientServer> {
  const credentials = ServerCredentials.createInsecure();
  const server = await ClientServer.listen({ address, credentials, log: () => undefined, waitingFor: () => 'n1' });
  context.after(() => server.close());
  return server;
}

test('clock skew against another node is reported', async (context) => {
  const machine = await machineIn(context);
  assert.match(summary(await machineClockFindings(machine)), /^OK no other node is reachable yet/);
  await formingNode(context, `127.0.0.1:${machine.ports[2]}`);
  assert.match(summary(await machineClockFindings(machine)), /^OK this one agrees with n2$/);
  const late = { ...machine, now: () => Date.now() - 7_201_000 };
  assert.match(summary(await machineClockFindings(late)), /^WARN the clock of n2 is 2\.0 h ahead of this one/);
});

test('a missing part of the log and an unusable destination for log messages are reported', async (context) => {
  const directory = await temporaryDirectory(context);
  const data = join(directory, 'data');
  await cp('test/fixtures/data-format-3', data, { recursive: true });
  const { config } = await machineIn(context);
  const at = { config: { ...config, node: { ...config.node, data } } };
  assert.match(summary(await machineLogFindings(at)), /^OK the files of 1 partitions? /);
  await rm(join(data, 'partition-0001'), { recursive: true });
  assert.match(summary(await machineLogFindings(at)), /^FAIL .*partition-0001: the directory of this partition.* is missing/);
  const log = { level: 'info' as const, file: join(directory, 'none', 'node.log') };
  assert.match(summary(await logFileFindings({ config: { ...config, log } })), /^FAIL .*none\/node\.log cannot be written/);
  const audit = { file: join(directory, 'none', 'audit.log') };
  assert.match(summary(await logFileFindings({ config: { ...config, audit } })), /^FAIL .*none\/audit\.log cannot be written/);
  const here = { ...log, file: join(directory, 'node.log') };
  assert.match(summary(await logFileFindings({ config: { ...config, log: here } })), /^OK .*can be written/);
});

test('a low open-file limit and an unsupported Node.js version are reported', { skip: needs('Linux') }, async (context) => {
  const child = spawn('sh', ['-c', 'ulimit -n 100; echo ready; exec sleep 60'], { stdio: ['ignore', 'pipe', 'ignore'] });
  context.after(() => void child.kill());
  await new Promise((resolve) => child.stdout.once('data', resolve));
  assert.match(summary(await openFilesFindings({ pid: child.pid })), /^WARN 100 files and connections may be open: allow 4096/);
  assert.match(summary(machineVersionFindings('v20.19.0')), /^WARN .*Node\.js 20\.19\.0, which is end-of-life/);
  const endedOn = (day: string) =>
    [22, 23, 24, 25, 26, 27].filter((major) => summary(machineVersionFindings(`v${major}.1.0`, Date.parse(day))).startsWith('WARN'));
  assert.deepEqual(['2027-04-30', '2027-05-01'].map(endedOn), [
    [23, 25],
    [22, 23, 25],
  ]);
});

test('accounts.memory is compared with the memory limit', async (context) => {
  context.mock.method(process, 'constrainedMemory', () => 1024 ** 3);
  const found = async (memory?: string) => summary(memoryFindings(await machineIn(context, { sections: { accounts: { memory } } })));
  for (const memory of [undefined, '384MiB']) assert.match(await found(memory), /^OK accounts\.memory is 384/);
  assert.match(await found('385MiB'), /^WARN .*lower accounts\.memory to 384MiB/);
  assert.match(await found('1GiB'), /^FAIL /);
});

test('storage.keyMemory must fit beside accounts.memory', async (context) => {
  context.mock.method(process, 'constrainedMemory', () => 1024 ** 3);
  const found = async (keyMemory: string, memory?: string) =>
    summary(memoryFindings(await machineIn(context, { sections: { storage: { keyMemory }, accounts: { memory } } })));
  assert.match(await found('384MiB'), /^OK /);
  assert.match(await found('385MiB'), /^WARN .*lower storage\.keyMemory to 384MiB/);
  assert.match(await found('700MiB', '64MiB'), /^OK /);
  assert.match(await found('1GiB'), /^FAIL /);
});

test('the filters of all partitions are compared with the budget of the key index', async (context) => {
  context.mock.method(process, 'constrainedMemory', () => 1024 ** 3);
  assert.deepEqual(await keyIndexFindings(await machineIn(context)), []);
  /** Each of two partitions has `length` final runs, whose summaries take 22.6 MiB each. */
  const found = async (length: number, keyMemory?: string): Promise<string> => {
    const machine = await machineIn(context, { sections: { storage: { keyMemory } } });
    const path = join(machine.config.node.data, 'key-index', 'runs');
    await mkdir(path, { recursive: true });
    const directory = new RunDirectory(runOptions(machine.disk, { path }));
    const runs = Array.from({ length }, (_, at) => ({ number: at + 1, keys: 2 ** 24, summaryCrc: 0, span: { after: 0, through: 1 } }));
    for (const partition of [1, 2]) await writeManifest(directory, partition, { seed: 1, appliedOffset: 1, levelOffset: 0, runs });
    return summary(await keyIndexFindings(machine));
  };
  assert.match(await found(4), /^OK /);
  assert.match(await found(5), /^WARN .*exceeds it until.*upgrade finalize/);
  assert.match(await found(5, '205MiB'), /^WARN .*payments cost disk reads/);
  assert.match(await found(20), /^WARN .*payments cost disk reads/);
});

test('directories that systemd has yet to create cause warnings, but an unwritable one fails', async (context) => {
  const directory = await temporaryDirectory(context);
  await chmod(directory, 0o755);
  for (const name of ['var', 'data']) await mkdir(join(directory, name), { mode: 0o555 });
  const problems = async (data: string): Promise<string[]> => {
    const { file } = await configure(directory, {
      sections: { node: { id: 'n1', data }, audit: { file: 'var/log/ledgerline/audit.log' } },
    });
    const isRoot = has('root');
    if (isRoot) process.seteuid?.(65_534);
    const found = await diagnoseMachine(file, silent).finally(() => isRoot && process.seteuid?.(0));
    return found
      .filter(({ result, message }) => result === 'FAIL' || /not exist/.test(message))
      .map(({ result, check }) => `${result} ${check}`);
  };
  assert.deepEqual(await problems('var/lib/ledgerline'), ['WARN disk speed', 'WARN messages']);
  assert.deepEqual(await problems('data'), ['FAIL disk speed', 'WARN messages']);
});

test('a disk that hangs fails the measurement after ten seconds', async (context) => {
  const machine = await machineIn(context);
  const disk: Disk = { ...machine.disk, open: () => new Promise(() => {}) };
  context.mock.timers.enable({ apis: ['setTimeout'] });
  const measured = MACHINE_CHECKS.find(({ name }) => name === 'disk speed')?.run({ ...machine, disk });
  context.mock.timers.tick(10_000);
  await assert.rejects(async () => measured, /the disk did not respond within 10 s/);
});
