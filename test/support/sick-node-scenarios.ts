// Scenarios in which one node of a real cluster with TLS stays sick, under clients of the last release and of this
// build. They use the fault injection of chaos runs. A process test and a benchmark run them.
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Ledgerline } from '@ledgerline/client';
import { SLOW_DISK } from '../../cmd/chaos/check/progress.ts';
import { PACKET_LOSS } from '../../cmd/chaos/faults/gray-faults.ts';
import { Monitor } from '../../cmd/chaos/faults/monitor.ts';
import type { RunEvent } from '../../cmd/chaos/record/run-record.ts';
import { startLocalTarget } from '../../cmd/chaos/targets/local-target.ts';
import { type Controls, type Link, linksBetween, linksFrom } from '../../cmd/chaos/targets/target.ts';
import type { Impairment } from '../../cmd/testkit/agent-protocol.ts';
import { endpointOf } from '../../consensus/vocabulary/node-id.ts';
import { until } from './processes.ts';
import { LAST_RELEASE, releasedVersion } from './released.ts';
import { ACTIVITIES, type Activity, awaitProgress, PayingClient } from './sick-node-clients.ts';

/** Far above every bound, for a loaded machine. A fault is not healed meanwhile, so a stall still fails. */
const TIMEOUT_MS = 90_000;
/** Progress counts only after the fault has lasted this long, by when the nodes have reacted to it. */
const HOLD_MS = 4_000;
/** Longer than a leader needs to detect its slow disk and transfer its leadership. */
const STABLE_TERM_MS = 20_000;

interface Setting extends Required<Controls> {
  readonly ledger: Ledgerline;
  readonly monitor: Monitor;
  readonly victim: string;
  readonly peers: readonly string[];
}

export interface Scenario {
  readonly name: string;
  /** The victim's role in the last partition when the fault begins. */
  readonly role: 'leader' | 'follower';
  readonly partitions?: number;
  /** It needs root. */
  readonly withVolumes?: boolean;
  /** Resolves once the fault has a proven effect. */
  inject(setting: Setting): Promise<void>;
}

export interface Measurement {
  /** The longest pauses of the clients of each SDK. */
  readonly pausesMs: Readonly<Record<'released' | 'current', ReadonlyMap<Activity, number>>>;
  /** For each new leader of partition 1, the time since the start of the fault. */
  readonly electionsMs: readonly number[];
}

async function impair({ impairments }: Setting, node: string, impairment: Impairment): Promise<void> {
  impairments.set(node, impairment);
  await until(`${node} is impaired`, () => impairments.hasEffect(node), TIMEOUT_MS);
}

function hangDisk(setting: Setting, folder = ''): Promise<void> {
  return impair(setting, setting.victim, { kind: 'writes', path: join(setting.disks.dataDirectory(setting.victim), folder) });
}

function slowDisk(setting: Setting, node: string, delayMs: number = SLOW_DISK.delayMs): Promise<void> {
  return impair(setting, node, { kind: 'writes', path: setting.disks.dataDirectory(node), delayMs });
}

async function fillDisk({ volumes, monitor, victim }: Setting): Promise<void> {
  await volumes.fill(victim);
  await until('the disk is full', () => monitor.nodes().some(({ storage }) => storage?.isFull), TIMEOUT_MS);
}

async function loseLargePackets({ network }: Setting, links: readonly Link[]): Promise<void> {
  const rule = network.apply(links, PACKET_LOSS);
  await until('a packet is lost', () => rule.affected().bytes > 0, TIMEOUT_MS);
}

/** In both directions. */
async function loseLane(setting: Setting, lane: 'bulk' | 'control'): Promise<void> {
  const { ledger, victim, peers } = setting;
  const { members } = await ledger.members();
  const { port } = endpointOf(members.find(({ id }) => id === victim)?.peerAddress ?? assert.fail(victim));
  await Promise.all([
    impair(setting, victim, { kind: 'lane', lane }),
    ...peers.map((peer) => impair(setting, peer, { kind: 'lane', lane, port })),
  ]);
}

function untilPeerLeads({ monitor, victim }: Setting): Promise<void> {
  return until('a healthy node leads', () => monitor.nodes().some(({ id, role }) => role === 'leader' && id !== victim), TIMEOUT_MS);
}

/** Restarts the victim, which then cannot read its key filters, and moves the leadership without naming a target. */
async function loadKeys(setting: Setting): Promise<void> {
  const { disks, processes, ledger, monitor, victim } = setting;
  const files = () => readdirSync(disks.dataDirectory(victim), { recursive: true, encoding: 'utf8' });
  await until('the key index has a run', () => files().some((name) => name.endsWith('.run')), TIMEOUT_MS);
  await processes.stop(victim);
  await Promise.all([impair(setting, victim, { kind: 'reads', path: '.run' }), processes.start(victim)]);
  await until(`${victim} responds`, async () => (await monitor.probe(victim, TIMEOUT_MS)).role !== 'unreachable', TIMEOUT_MS);
  await sleep(HOLD_MS);
  await until(
    'the leadership moves',
    () =>
      ledger.transferLeadership().then(
        () => true,
        () => false,
      ),
    TIMEOUT_MS,
  );
  await untilPeerLeads(setting);
}

/** A loaded machine causes an occasional election, whereas flapping leaders would never keep a term. */
async function slowAllDisks(setting: Setting): Promise<void> {
  await Promise.all([setting.victim, ...setting.peers].map((node) => slowDisk(setting, node)));
  let latest = { term: 0, since: 0 };
  const isStable = (): boolean => {
    const term = Math.max(...setting.monitor.nodes().map((node) => node.term));
    if (term !== latest.term) latest = { term, since: performance.now() };
    return performance.now() - latest.since > STABLE_TERM_MS;
  };
  await until('the term stays', isStable, TIMEOUT_MS);
}

/** Both remaining nodes must then write their votes. */
async function killLeaderOnSlowDisks(setting: Setting, delayMs: number): Promise<void> {
  const { victim, peers, processes, ledger } = setting;
  await Promise.all([victim, ...peers].map((node) => slowDisk(setting, node, delayMs)));
  const isReported = async () =>
    (await ledger.status()).partitions.every(({ nodes }) => nodes.every(({ storage }) => storage?.slowWriteMs !== undefined));
  await until('every node reports its slow disk', isReported, TIMEOUT_MS);
  await processes.kill(await findNode(ledger, 'leader'));
}

export const SLOW_FAILOVERS: readonly Scenario[] = [200, 1_000, 2_000].map((delayMs) => ({
  name: `all nodes: fsyncs of ${delayMs} ms, and the leader is killed`,
  role: 'leader',
  inject: (setting) => killLeaderOnSlowDisks(setting, delayMs),
}));

const FAULTS: readonly Omit<Scenario, 'role'>[] = [
  { name: 'hung disk', inject: hangDisk },
  { name: 'full disk', withVolumes: true, inject: fillDisk },
  { name: 'large packets lost outbound', inject: (setting) => loseLargePackets(setting, linksFrom([setting.victim], setting.peers)) },
  { name: 'large packets lost inbound', inject: (setting) => loseLargePackets(setting, linksFrom(setting.peers, [setting.victim])) },
  { name: 'large packets lost both ways', inject: (setting) => loseLargePackets(setting, linksBetween([setting.victim], setting.peers)) },
  { name: 'bulk lane lost', inject: (setting) => loseLane(setting, 'bulk') },
  { name: 'control lane lost', inject: (setting) => loseLane(setting, 'control') },
  { name: 'slow disk', inject: (setting) => slowDisk(setting, setting.victim).then(() => untilPeerLeads(setting)) },
  { name: 'loading keys', inject: loadKeys },
];

export const SCENARIOS: readonly Scenario[] = [
  ...FAULTS.flatMap((fault) => (['leader', 'follower'] as const).map((role) => ({ ...fault, role, name: `${role}: ${fault.name}` }))),
  {
    name: 'leader: hung log in one of two partitions',
    role: 'leader',
    partitions: 2,
    inject: (setting) => hangDisk(setting, 'partition-0002'),
  },
  { name: 'all nodes: equally slow disks', role: 'leader', inject: slowAllDisks },
  ...SLOW_FAILOVERS,
];

/** Rejects unless all clients make progress during the fault, the cluster recovers, and each payment is logged once. */
export async function runScenario(scenario: Scenario, directory: string): Promise<Measurement> {
  const { role, partitions = 1, withVolumes = false } = scenario;
  const sdks = { released: (await releasedVersion(LAST_RELEASE)).Ledgerline, current: Ledgerline };
  const { signal } = new AbortController();
  const events: RunEvent[] = [];
  const record = (event: RunEvent): void => void events.push(event);
  const target = await startLocalTarget({ directory, nodes: 3, partitions, isTls: true, withVolumes, record });
  const monitor = new Monitor(target, record);
  const clients: PayingClient[] = [];
  try {
    await monitor.recovered(signal);
    const options = { ...target.connectOptions, deadlineMs: TIMEOUT_MS, defaultDeadlineMs: 2 * TIMEOUT_MS };
    await using ledger = await Ledgerline.connect(target.url, options);
    for (const [name, sdk] of Object.entries(sdks))
      for (let partition = 1; partition <= partitions; partition++)
        clients.push(new PayingClient(name, await sdk.connect(target.url, options), partition));
    await Promise.all(clients.map((client) => client.start()));
    await awaitProgress(clients, TIMEOUT_MS);

    const victim = await findNode(ledger, role);
    const peers = target.nodes().filter((node) => node !== victim);
    const start = { time: Date.now(), term: Math.max(...monitor.nodes().map(({ term }) => term)) };
    for (const client of clients) client.resetPauses();
    await scenario.inject({ ...(target.controls as Required<Controls>), ledger, monitor, victim, peers });
    await sleep(HOLD_MS);
    await awaitProgress(clients, TIMEOUT_MS);
    const pausesMs = { released: pausesOf(clients, 'released'), current: pausesOf(clients, 'current') };
    const elections = events.filter((event) => event.kind === 'node').filter((event) => event.role === 'leader' && event.term > start.term);

    await target.heal();
    await monitor.recovered(signal);
    await Promise.all(clients.map((client) => client.checkLog()));
    assert.deepEqual(
      events.filter(({ kind }) => kind !== 'node'),
      [],
    );
    return { pausesMs, electionsMs: elections.map(({ time }) => time - start.time) };
  } finally {
    monitor.close();
    await target.heal();
    await Promise.all(clients.map((client) => client.close())).finally(() => target.close());
  }
}

/** A node with this role in the last partition. */
async function findNode(ledger: Ledgerline, role: Scenario['role']): Promise<string> {
  let found: string | undefined;
  await until(`there is a ${role}`, async () => {
    const { leader, nodes = [] } = (await ledger.status()).partitions.at(-1) ?? {};
    found = nodes.find(({ id }) => leader !== undefined && (id === leader) === (role === 'leader'))?.id;
    return found !== undefined;
  });
  return found ?? assert.fail(role);
}

function pausesOf(clients: readonly PayingClient[], sdk: string): Map<Activity, number> {
  const ofSdk = clients.filter(({ name }) => name === sdk);
  return new Map(ACTIVITIES.map((activity) => [activity, Math.max(...ofSdk.map((client) => client.longestPauseMs(activity)))]));
}
