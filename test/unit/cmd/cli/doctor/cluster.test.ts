// The cluster checks of `ledgerline doctor`, on scripted node reports. operating.test.ts covers them with real
// failures.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import type { ClusterMembers, ClusterStatus, NodeStatus } from '@ledgerline/client';
import { TlsIdentity } from '@ledgerline/client/internal';
import { clusterCertificateFindings } from '../../../../../cmd/cli/doctor/certificates.ts';
import { diagnoseCluster } from '../../../../../cmd/cli/doctor/doctor.ts';
import { fitnessFindings, leaderFindings } from '../../../../../cmd/cli/doctor/nodes.ts';
import type { Cluster } from '../../../../../cmd/cli/doctor/subjects.ts';
import { ensureCertificates, issue } from '../../../../../cmd/shared/authority.ts';
import { CLIENT_ROLES } from '../../../../../rpc/clients/client-roles.ts';
import { ClientServer } from '../../../../../rpc/clients/client-server.ts';
import { accessBy } from '../../../../../rpc/tls/access.ts';
import { tlsServerCredentials } from '../../../../../rpc/tls/server-credentials.ts';
import { temporaryDirectory } from '../../../../support/processes.ts';
import { HEALTHY_STORAGE } from '../../../../support/storage-status.ts';

const DAY_MS = 86_400_000;

interface Given {
  readonly nodes?: readonly Partial<NodeStatus>[];
  readonly status?: Partial<ClusterStatus>;
  readonly committed?: number | undefined;
  readonly address?: string;
}

/** A cluster of three healthy nodes, with these overrides. */
function clusterWith({ nodes = [{}, {}, {}], status = {}, address = '127.0.0.1:1', ...given }: Given = {}): Cluster {
  const ids = nodes.map((_, at) => `n${at + 1}`);
  const common = { partition: 1, leader: 'n1', committed: 'committed' in given ? given.committed : 1 };
  const all = nodes.map(
    (node, at) => ({ id: ids[at] ?? '', role: 'follower', last: 1, applied: 1, digest: 'aa', storage: HEALTHY_STORAGE, ...node }) as const,
  );
  const members: ClusterMembers = {
    intended: { voters: ids, learners: [] },
    members: ids.map((id) => ({ id, incarnation: '', peerAddress: address, clientAddress: address })),
    partitions: [],
    stragglers: [],
  };
  const partitions = [{ ...common, term: 1, digestIndex: 1, joint: undefined, nodes: all }];
  return { status: { cluster: 'c', acknowledge: 'durable', partitions, ...status }, members, tls: undefined, now: Date.now };
}

/** Returns the findings that are not OK. */
async function concerns(given: Given): Promise<string[]> {
  const found = await diagnoseCluster(async () => clusterWith(given), { signal: new AbortController().signal });
  return found.flatMap((one) => (one.result === 'OK' ? [] : [`${one.result} ${one.check}: ${one.message}`]));
}

test('a healthy cluster passes all checks', async () => {
  assert.deepEqual(await concerns({}), []);
});

test('each kind of problem is detected by its check', async () => {
  const away = { role: 'unreachable', storage: undefined, applied: 0, digest: '' } as const;
  assert.deepEqual(await concerns({ nodes: [{}, {}, away] }), ['FAIL nodes: n3 does not respond']);
  assert.deepEqual(await concerns({ nodes: [{}, {}, { ...away, refusal: 'it has expired' }] }), [
    'FAIL nodes: n3 cannot be queried: it has expired',
  ]);
  assert.deepEqual(await concerns({ committed: undefined }), ['FAIL leaders: nothing commits in partition 1']);
  assert.deepEqual(await concerns({ nodes: [{ version: '0.8.0' }, { version: '0.8.0' }, { version: '0.9.0' }] }), [
    'WARN versions: n1 runs 0.8.0, n2 runs 0.8.0, n3 runs 0.9.0',
  ]);
  assert.deepEqual(await concerns({ nodes: [{ applied: 20_000 }, { applied: 20_000 }, {}] }), [
    'WARN lag: n3 lacks 19999 entries of partition 1',
  ]);
  assert.deepEqual(await concerns({ nodes: [{}, {}, { storage: { ...HEALTHY_STORAGE, isFull: true } }] }), [
    'FAIL log: n3: disk full, read-only (1 B free)',
  ]);
  assert.match(
    (await concerns({ nodes: [{}, {}, { storage: { ...HEALTHY_STORAGE, repairedRanges: 2 } }] })).join(),
    /^WARN log: n3 has repaired 2 /,
  );
  assert.match((await concerns({ nodes: [{}, {}, { digest: 'bb' }] })).join(), /^FAIL log: .*histories differ/);
  assert.match((await concerns({ status: { acknowledge: 'received' } })).join(), /^WARN log: ACKNOWLEDGE: RECEIVED/);
  const clocks = { differences: [{ node: 'n2', aheadMs: 7_200_000, than: undefined }], ahead: [] };
  assert.match((await concerns({ status: { clocks } })).join(), /^WARN clocks: n2: its clock is 2\.0 h ahead/);
  assert.match((await concerns({ nodes: [{}, {}] })).join(), /^WARN voters: the cluster has 2 voters, and tolerates no failure/);
});

test('a voter that is cut off fails the check, and counts against the voters that may fail', async () => {
  const nodes = [{}, {}, { isCutOff: true }] as const;
  assert.deepEqual(await concerns({ nodes }), ['FAIL nodes: n3 responds, but is cut off from the leader of partition 1']);
  const found = await diagnoseCluster(async () => clusterWith({ nodes }), { signal: new AbortController().signal });
  assert.equal(found.find(({ check }) => check === 'voters')?.message, '3 voters, 2 available: no more may fail');
});

test('lasting unfitness fails the check if the node cannot serve, and is otherwise a warning', async () => {
  const stalled = { reason: 'stalled-disk', forMs: 30_000, canServe: false };
  const nodes = [{}, { unfit: { ...stalled, reason: 'slow-disk', canServe: true } }, { unfit: stalled }];
  assert.deepEqual(await concerns({ nodes }), [
    'WARN fitness: n2 has a much slower disk than its peers (unfit for 30.0 s)',
    'FAIL fitness: n3 has a stalled disk (unfit for 30.0 s)',
  ]);
  const found = await diagnoseCluster(async () => clusterWith({ nodes }), { signal: new AbortController().signal });
  assert.deepEqual(
    found.filter(({ check }) => check === 'voters' || check === 'lag').map(({ message }) => message),
    ['3 voters, 2 available: no more may fail', 'no reachable node lags, apart from the unfit n3'],
  );
  assert.deepEqual(await concerns({ nodes: [{}, {}, { unfit: { ...stalled, forMs: 3_000 } }] }), []);
});

test('a partition that has a leader but cannot commit fails the check', async () => {
  for (const blocked of ['no-space', 'not-acknowledged'] as const) {
    const partitions = clusterWith().status.partitions.map((partition) => ({ ...partition, blocked }));
    assert.match((await concerns({ status: { partitions } })).join(), /^FAIL leaders: nothing commits in partition 1: .*disk/);
  }
});

test('a partition whose leader admits nothing fails with the cause, unless that is about to pass', () => {
  const leaders = (...nodes: Partial<NodeStatus>[]) => JSON.stringify(leaderFindings(clusterWith({ nodes })));
  const unfit = (reason: string, forMs: number) => ({ unfit: { reason, canServe: false, forMs } });
  const [fetching, down] = [unfit('missing-keys', 1), { storage: undefined }];
  assert.match(leaders(fetching, fetching, down), /nothing commits in partition 1: n1 is fetching missing keys, n2 is fetching/);
  assert.match(leaders(fetching, { role: 'learner' }), /nothing commits/);
  assert.match(leaders(unfit('missing-keys', 10_000), {}, {}), /nothing commits/);
  assert.match(leaders(fetching, {}, down), /and commits/);
  assert.match(leaders({}, fetching, fetching), /and commits/);
  for (const reason of ['loading', 'stalled-disk', 'stalled-network', 'of-a-later-release']) {
    assert.match(leaders(unfit(reason, 10_000), fetching, down), /nothing commits in partition 1: n1 /);
    assert.match(leaders(unfit(reason, 9_999), fetching, down), /and commits/);
  }
});

test('a partition without a leader names what keeps each voter from leading', () => {
  const nodes = [
    { storage: { ...HEALTHY_STORAGE, damagedRanges: 1 } },
    { storage: { ...HEALTHY_STORAGE, claim: { index: 2, term: 1 } } },
    { unfit: { reason: 'loading', canServe: false, forMs: 1 } },
  ];
  const found = JSON.stringify(leaderFindings(clusterWith({ nodes, committed: undefined })));
  assert.match(found, /n1 has a corrupt log, the end of the log of n2 is unclear, n3 is loading/);
});

test('the next step for a partition without a leader names the stalled disks, if there are any', () => {
  const stepFor = (nodes: readonly Partial<NodeStatus>[]) => JSON.stringify(leaderFindings(clusterWith({ nodes, committed: undefined })));
  const stalled = { unfit: { reason: 'stalled-disk', canServe: false, forMs: 30_000 } } as const;
  assert.match(stepFor([stalled, {}, stalled]), /check the stalled disks of n1, n3/);
  assert.match(stepFor([{}, {}, {}]), /check the peer ports/);
  assert.match(stepFor([stalled, {}, { storage: undefined }]), /start the nodes/);
});

test('the next step for a partition without a leader fits each obstacle, and blames the network only if they do not explain it', () => {
  const stepFor = (...nodes: Partial<NodeStatus>[]) => JSON.stringify(leaderFindings(clusterWith({ nodes, committed: undefined })));
  const range = { from: 4, to: 4, file: 'segment', position: 0, why: 'checksum' };
  const lost = { ...range, lost: { firstOffset: 3, lastOffset: 3 } };
  const corrupt = { storage: { ...HEALTHY_STORAGE, damagedRanges: 1, damage: [range] } };
  const unclear = { storage: { ...HEALTHY_STORAGE, claim: { index: 2, term: 1 } } };
  const unfit = (reason: string) => ({ unfit: { reason, canServe: false, forMs: 1 } });
  for (const [node, step] of [
    [{ storage: { ...corrupt.storage, claim: { index: 24, term: 1 }, damage: [lost] } }, /#lost-entries/],
    [corrupt, /#disk-corruption/],
    [unclear, /#an-unreadable-log-tail/],
    [unfit('full-disk'), /free disk space/],
    [unfit('loading'), /wait, and check its log/],
    [unfit('of-a-later-release'), /read its log/],
  ] as const) {
    for (const found of [stepFor(node), stepFor(node, node, {})]) {
      assert.match(found, step);
      assert.doesNotMatch(found, /peer ports/);
    }
    assert.match(stepFor(node, {}, {}), /check the peer ports/);
  }
});

test('equally slow disks are named, with and without a leader', () => {
  const nodes = [200, 210, undefined].map((slowWriteMs) => ({ storage: { ...HEALTHY_STORAGE, slowWriteMs } }));
  const named = /slow disks .*n1 \(200 ms a write\), n2 \(210 ms a write\)[:"]/;
  assert.match(JSON.stringify(leaderFindings(clusterWith({ nodes, committed: undefined }))), named);
  assert.match(JSON.stringify(fitnessFindings(clusterWith({ nodes }))), named);
  assert.doesNotMatch(JSON.stringify(fitnessFindings(clusterWith({ nodes: [{}, {}, {}] }))), /slow disks/);
});

test('an unresponsive cluster is a finding with a next step', async () => {
  const never = async (): Promise<Cluster> => {
    throw Object.assign(new Error('no node answered'), { code: 'UNREACHABLE', hint: 'start one' });
  };
  const found = await diagnoseCluster(never, { signal: new AbortController().signal });
  assert.deepEqual(found, [{ check: 'nodes', result: 'FAIL', message: 'no node answered', remedy: 'start one' }]);
});

test('nodes exposed without TLS are reported', async () => {
  assert.deepEqual(await concerns({ nodes: [{ isProtected: true }, { isProtected: false }, { isProtected: true }] }), [
    'WARN protection: any client that can reach n2 can read and write the ledger',
  ]);
});

test('the certificates that nodes present are checked', async (context) => {
  const at = await temporaryDirectory(context);
  await ensureCertificates(at, { nodes: ['n1'], days: 30 });
  await issue(at, { name: 'ann', role: 'admin', days: 90 }, { isNew: true });
  const filesOf = (name: string) => ({ ca: join(at, 'ca.crt'), certificate: join(at, `${name}.crt`), key: join(at, `${name}.key`) });
  const own = await TlsIdentity.open(filesOf('n1'));
  context.after(() => own.close());
  const log = () => undefined;
  const credentials = tlsServerCredentials(own, accessBy(CLIENT_ROLES, log));
  const server = await ClientServer.listen({ address: '127.0.0.1:0', credentials, log, waitingFor: () => 'n2' });
  context.after(() => server.close());
  const cluster = { ...clusterWith({ nodes: [{}], address: `127.0.0.1:${server.port}` }), tls: filesOf('ann') };
  const after = async (days: number) => {
    const found = await clusterCertificateFindings({ ...cluster, now: () => Date.now() + days * DAY_MS });
    return found.map(({ result, message }) => `${result} ${message}`).join('\n');
  };
  assert.match(await after(0), /^OK .*ann\.crt is valid for 89 more days$/);
  assert.match(await after(26), /\nWARN the certificate of 'n1', or its CA, expires in 3 days$/);
});

test('a log whose copy would keep a successor from voting for more than an hour is reported', async () => {
  const withLog = (logBytes: number, firstIndex = 1) => ({ storage: { ...HEALTHY_STORAGE, logBytes, firstIndex } });
  const [hour, long] = [108_000_000_000, withLog(300_000_000_000)];
  assert.deepEqual(await concerns({ nodes: [withLog(hour), withLog(hour), withLog(hour)] }), []);
  assert.equal((await concerns({ nodes: [{}, withLog(hour + 1), {}] })).length, 1);
  assert.deepEqual(await concerns({ nodes: [long, long, long] }), [
    'WARN replacement: the successor of a failed voter would copy 279 GiB of log before it votes, which takes about 2.8 h',
  ]);
  assert.deepEqual(await concerns({ nodes: [withLog(2 * hour, 9), {}, {}] }), [], 'a compacted log is replaced by a snapshot');
  assert.deepEqual(await concerns({ nodes: [{}, {}, { ...long, role: 'learner' }] }), []);
  assert.doesNotMatch((await concerns({ nodes: [long] })).join(), /replacement/);
  const { status } = clusterWith({ nodes: [withLog(0.6 * hour), {}, {}] });
  const partitions = status.partitions.flatMap((first) => [first, { ...first, partition: 2 }]);
  assert.match((await concerns({ status: { partitions } })).join(), /WARN replacement: .* 1.2 h/);
});
