// Faults of the network between nodes, and between clients and nodes. `partition` needs only the isolation control, so
// it also runs on external targets. The others need the proxy, whose counters prove their effect.
import { setTimeout as sleep } from 'node:timers/promises';
import { bytesAmount } from '../../shared/units.ts';
import { counted } from '../check/findings.ts';
import { isWrite, now, type WriteCall } from '../record/calls.ts';
import { CLIENTS, type Link, type LinkEffect, type LinkRule, linksBetween, linksFrom } from '../targets/target.ts';
import type { Fault, FaultContext, FaultOutcome, NodeView } from './fault.ts';
import { chooseVictim, control, holdFor, listed, noEffect, observe, onEach, PROBE_MS, PROOF_MS } from './node-steps.ts';

/** How much longer than planned a fault stays in effect while its effect is unproven. */
const EXTENSION_MS = 10_000;
/** A node lags if it applies nothing for this long while others do. It is several heartbeats. */
const LAG_MS = 750;
/** A flapping link stays down or up for this long: from well below the election timeout to above it. */
const FLAP_MS = [100, 600] as const;
/** Flapping has taken effect once this many disconnections have blocked traffic. */
const FLAPS_MIN = 2;
/** The interval between two rounds of resets. */
const RESET_INTERVAL_MS = [200, 700] as const;
/** How long lost-acks waits for a duplicate, which is better evidence than an unknown outcome. */
const RETRY_MS = 1_500;

/** All nodes, and the clients. */
function endpoints({ target }: FaultContext): string[] {
  return [...target.nodes(), CLIENTS];
}

export function traffic(rule: LinkRule): string {
  const { bytes, connections } = rule.affected();
  return `${bytesAmount(bytes)} on ${counted(connections, 'connection')}`;
}

interface RuleFault {
  readonly links: readonly Link[];
  readonly effect: LinkEffect;
  readonly victims: readonly string[];
  readonly description: string;
  /** What the proxy does to the traffic, in the past tense. */
  readonly verb: string;
}

/** Applies a proxy rule for `holdMs`, or longer if it has not yet affected any traffic. */
async function holdRule(context: FaultContext, { links, effect, victims, description, verb }: RuleFault): Promise<FaultOutcome> {
  const rule = control(context, 'network').apply(links, effect);
  try {
    context.begin({ victims, description });
    await holdFor(context, { ms: context.holdMs, since: now() });
    const tookEffect = await observe(context, EXTENSION_MS, () => rule.affected().bytes > 0 || undefined);
    return tookEffect ? { tookEffect, evidence: `the proxy ${verb} ${traffic(rule)}` } : noEffect('no traffic used the links');
  } finally {
    rule.remove();
  }
}

/** Describes the evidence that `victim` is isolated, given two observations that are `LAG_MS` apart. */
function signOfIsolation(victim: string, { earlier, later }: Record<'earlier' | 'later', readonly NodeView[]>): string | undefined {
  const [before, after] = [earlier, later].map((views) => views.find(({ id }) => id === victim));
  const leader = later.find(({ id, role }) => id !== victim && role === 'leader');
  if (before === undefined || after === undefined) return undefined;
  if (leader !== undefined && leader.term > after.term) return `${leader.id} became the leader in term ${leader.term} without ${victim}`;
  if (after.role === 'candidate') return `${victim} lost contact with the leader and became a candidate`;
  const wasBehind = earlier.some(({ applied }) => applied > after.applied);
  if (leader === undefined || !wasBehind || after.applied !== before.applied) return undefined;
  return `${victim} stopped at index ${after.applied} while ${leader.id} reached ${leader.applied}`;
}

const PARTITION: Fault = {
  name: 'partition',
  summary: 'Cuts the leader, or the largest minority of followers, off from the other nodes.',
  proof: 'Another node becomes the leader, or each isolated node becomes a candidate or stops applying entries.',
  needs: ['isolation'],
  holdMs: [1_500, 10_000],
  overheadMs: 700,
  async inject(context) {
    const { target, monitor, random, signal } = context;
    const isolation = control(context, 'isolation');
    const leader = await monitor.leader(signal);
    const followers = random.shuffle(target.nodes().filter((node) => node !== leader));
    const isLeader = random.chance(0.5) || followers.length < 2;
    const victims = isLeader ? [leader] : followers.slice(0, Math.floor(followers.length / 2)).sort();
    const title = isLeader ? 'leader' : `follower${victims.length === 1 ? '' : 's'}`;
    context.begin({ victims, description: `isolated the ${title} ${listed(victims)}`, removesQuorum: followers.length < 2 });
    await onEach(victims, (node) => isolation.isolate(node));
    await holdFor(context, { ms: context.holdMs - LAG_MS, since: now() });
    const evidence = await observe(context, EXTENSION_MS, async () => {
      const earlier = monitor.nodes();
      await sleep(LAG_MS, undefined, { signal });
      const signs = victims.map((victim) => signOfIsolation(victim, { earlier, later: monitor.nodes() }));
      return signs.includes(undefined) ? undefined : signs.join('; ');
    });
    await onEach(victims, (node) => isolation.rejoin(node));
    return evidence === undefined ? noEffect(`${listed(victims)} kept up with the other nodes`) : { tookEffect: true, evidence };
  },
};

const PARTITION_ONE_WAY: Fault = {
  name: 'partition-one-way',
  summary: 'Blocks either what one node sends to its peers or what it receives from them.',
  proof: 'The proxy holds traffic in that direction.',
  needs: ['network'],
  holdMs: [1_500, 8_000],
  overheadMs: 700,
  async inject(context) {
    const { victim, title } = await chooseVictim(context);
    const nodes = context.target.nodes();
    const isOutbound = context.random.chance(0.5);
    return holdRule(context, {
      links: isOutbound ? linksFrom([victim], nodes) : linksFrom(nodes, [victim]),
      effect: { kind: 'block' },
      victims: [victim],
      description: `blocked the traffic ${isOutbound ? `from ${title} to its peers` : `to ${title} from its peers`}`,
      verb: 'held',
    });
  },
};

const PARTITION_PARTIAL: Fault = {
  name: 'partition-partial',
  summary: 'Splits the nodes into two groups, with one follower that still reaches both.',
  proof: 'The proxy holds traffic between the groups.',
  needs: ['network'],
  holdMs: [1_500, 10_000],
  overheadMs: 500,
  async inject(context) {
    const { target, monitor, random, signal } = context;
    const leader = await monitor.leader(signal);
    const [bridge, ...rest] = random.shuffle(target.nodes().filter((node) => node !== leader));
    const cutOff = rest.splice(0, Math.ceil(rest.length / 2)).sort();
    const withLeader = [leader, ...rest.sort()];
    if (cutOff.length === 0) return noEffect('a partial partition needs at least three nodes');
    return holdRule(context, {
      links: linksBetween(withLeader, cutOff),
      effect: { kind: 'block' },
      victims: [...withLeader, ...cutOff].sort(),
      description: `cut ${listed([`the leader ${leader}`, ...rest])} off from ${listed(cutOff)}, while ${bridge} reached all nodes`,
      verb: 'held',
    });
  },
};

const PARTITION_FLAPPING: Fault = {
  name: 'partition-flapping',
  summary: 'Cuts one node off from its peers and reconnects it, several times in quick succession.',
  proof: `The proxy holds traffic during at least ${FLAPS_MIN} of the cuts.`,
  needs: ['network'],
  holdMs: [1_800, 10_000],
  overheadMs: 700,
  async inject(context) {
    const { target, random, signal, holdMs } = context;
    const { victim, title } = await chooseVictim(context);
    const links = linksBetween([victim], target.nodes());
    context.begin({ victims: [victim], description: `repeatedly isolated and reconnected ${title}` });
    const end = now() + holdMs;
    const held: number[] = [];
    for (;;) {
      const rule = control(context, 'network').apply(links, { kind: 'block' });
      await sleep(random.between(...FLAP_MS), undefined, { signal }).finally(() => rule.remove());
      if (rule.affected().bytes > 0) held.push(rule.affected().bytes);
      const upMs = random.between(...FLAP_MS);
      if (now() + upMs > end + (held.length < FLAPS_MIN ? EXTENSION_MS : 0)) break;
      await sleep(upMs, undefined, { signal });
    }
    const bytes = held.reduce((sum, one) => sum + one, 0);
    return { tookEffect: held.length >= FLAPS_MIN, evidence: `the proxy held ${bytesAmount(bytes)} during ${counted(held.length, 'cut')}` };
  },
};

const DELAY: Fault = {
  name: 'delay',
  summary: 'Adds latency and jitter to all traffic between nodes, and between clients and nodes.',
  proof: 'The proxy delays traffic.',
  needs: ['network'],
  holdMs: [1_500, 10_000],
  overheadMs: 100,
  inject(context) {
    // A round trip stays below the election timeout, so that this fault can accompany one that causes an election.
    const [ms, jitterMs] = [context.random.integer(10, 60), context.random.integer(5, 40)];
    return holdRule(context, {
      links: linksFrom(endpoints(context), endpoints(context)),
      effect: { kind: 'delay', ms, jitterMs },
      victims: context.target.nodes(),
      description: `delayed all traffic by ${ms} to ${ms + jitterMs} ms each way`,
      verb: 'delayed',
    });
  },
};

const THROTTLE: Fault = {
  name: 'throttle',
  summary: 'Limits the bandwidth of each connection between one node and its peers.',
  proof: 'The proxy paces traffic.',
  needs: ['network'],
  holdMs: [1_500, 6_000],
  overheadMs: 200,
  async inject(context) {
    const { victim, title } = await chooseVictim(context);
    const bytesPerSecond = context.random.pick([8, 16, 32]) * 1024;
    return holdRule(context, {
      links: linksBetween([victim], context.target.nodes()),
      effect: { kind: 'throttle', bytesPerSecond },
      victims: [victim],
      description: `limited the peer connections of ${title} to ${bytesAmount(bytesPerSecond)}/s`,
      verb: 'paced',
    });
  },
};

/** Whether so many nodes are down that the others are no majority without `node`. */
function isNeededForQuorum({ monitor }: FaultContext, node: string): boolean {
  const views = monitor.nodes();
  return 2 * views.filter(({ id, role }) => id !== node && role !== 'unreachable').length <= views.length;
}

const RESET: Fault = {
  name: 'reset',
  summary: 'Repeatedly resets the connections of one node, to both its peers and its clients.',
  proof: 'The proxy resets open connections.',
  needs: ['network'],
  holdMs: [1_000, 5_000],
  overheadMs: 400,
  async inject(context) {
    const { random, signal, holdMs } = context;
    const { victim, title } = await chooseVictim(context);
    context.begin({ victims: [victim], description: `repeatedly reset the connections of ${title}` });
    const end = now() + holdMs;
    let count = 0;
    let removesQuorum = false;
    for (;;) {
      // An election can take longer than the interval, so a majority that includes the victim may never have a leader.
      removesQuorum ||= isNeededForQuorum(context, victim);
      count += control(context, 'network').reset(linksBetween([victim], endpoints(context)));
      const intervalMs = random.between(...RESET_INTERVAL_MS);
      if (now() + intervalMs > end + (count === 0 ? EXTENSION_MS : 0)) break;
      await sleep(intervalMs, undefined, { signal });
    }
    return { tookEffect: count > 0, evidence: `the proxy reset ${counted(count, 'open connection')}`, removesQuorum };
  },
};

const HALF_OPEN: Fault = {
  name: 'half-open',
  summary: 'Silences the open connections of one node without closing them, as a firewall that lost its state would.',
  proof: 'The proxy holds traffic on those connections.',
  needs: ['network'],
  holdMs: [2_000, 10_000],
  overheadMs: 400,
  async inject(context) {
    const { victim, title } = await chooseVictim(context);
    return holdRule(context, {
      links: linksBetween([victim], endpoints(context)),
      effect: { kind: 'half-open' },
      victims: [victim],
      description: `left the connections of ${title} half-open`,
      verb: 'held',
    });
  },
};

/** Describes a write whose acknowledgement was lost, among those that started before the fault was healed. */
function signOfLostAcks(writes: readonly WriteCall[], healedAt: number): string | undefined {
  // Workloads also send one key from several clients, so a duplicate counts only if no call got the first receipt.
  const acknowledged = new Set(writes.filter(({ offset, duplicate }) => offset !== undefined && !duplicate).map(({ key }) => key));
  const exposed = writes.filter(({ start, key }) => start < healedAt && !acknowledged.has(key));
  const retried = exposed.find(({ duplicate }) => duplicate);
  if (retried !== undefined) return `the retry of ${retried.key} was answered as a duplicate of offset ${retried.offset}`;
  const unknown = exposed.find(({ outcome }) => outcome === 'unknown');
  return unknown === undefined || now() < healedAt + RETRY_MS ? undefined : `the outcome of ${unknown.key} was unknown`;
}

const LOST_ACKS: Fault = {
  name: 'lost-acks',
  summary: 'Lets the leader commit transactions, but discards its replies to clients.',
  proof: 'A retry is answered as a duplicate, or a call ends with an unknown outcome.',
  needs: ['network'],
  holdMs: [800, 3_000],
  overheadMs: 500,
  async inject(context) {
    const { monitor, signal } = context;
    const leader = await monitor.leader(signal);
    const writes: WriteCall[] = [];
    context.onCall((call) => {
      if (isWrite(call)) writes.push(call);
    });
    const rule = control(context, 'network').apply([{ from: leader, to: CLIENTS }], { kind: 'discard' });
    try {
      // No client can get an acknowledgement, whatever the cluster does.
      context.begin({ victims: [leader], description: `discarded the replies of the leader ${leader} to clients`, removesQuorum: true });
      const since = now();
      const { applied } = await monitor.probe(leader, PROBE_MS);
      await holdFor(context, { ms: context.holdMs, since });
      const hasCommitted = () => monitor.nodes().some((node) => node.applied > applied) && rule.affected().bytes > 0;
      await observe(context, EXTENSION_MS, () => hasCommitted() || undefined);
    } finally {
      rule.remove();
    }
    context.end();
    const healedAt = now();
    if (rule.affected().bytes === 0) return noEffect(`${leader} sent nothing to clients`);
    const sign = await observe(context, PROOF_MS, () => signOfLostAcks(writes, healedAt));
    const evidence = `the proxy discarded ${traffic(rule)}, ${sign === undefined ? 'but no write lost its reply' : `and ${sign}`}`;
    return { tookEffect: sign !== undefined, evidence };
  },
};

export const NETWORK_FAULTS: readonly Fault[] = [
  PARTITION,
  PARTITION_ONE_WAY,
  PARTITION_PARTIAL,
  PARTITION_FLAPPING,
  DELAY,
  THROTTLE,
  RESET,
  HALF_OPEN,
  LOST_ACKS,
];
