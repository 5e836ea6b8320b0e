// Gray failures: a node or a gateway keeps sending heartbeats, but cannot do its job. Each lasts until the clients have
// failed over, or for longer than the checker allows. The victim is the leader, which then becomes a sick follower.
import { defined } from '../../../consensus/vocabulary/assert.ts';
import { isSlow, isTailBatch, progressLimits, SLOW_DISK } from '../check/progress.ts';
import { type Call, isWrite, now } from '../record/calls.ts';
import { linksBetween, linksFrom } from '../targets/target.ts';
import type { Fault, FaultContext, FaultOutcome } from './fault.ts';
import { traffic } from './network-faults.ts';
import { control, holdFor, noEffect, PROOF_MS } from './node-steps.ts';
import { waitFor } from './traffic-steps.ts';

export const PACKET_LOSS = { kind: 'mtu', bytes: 1_400 } as const;
/** A reader has ended if the others have recorded batches for this long without it. */
const READER_GONE_MS = 1_500;
/** A fault outlasts a limit by this much, so that the history proves the violation. */
const MARGIN_MS = 3_000;

/** Waits for `holdMs`, and then until a new write has succeeded, every reader has received it, and reads succeed. */
async function awaitFailover(context: FaultContext, limit: 'tailMs' | 'streamMs'): Promise<void> {
  const since = now() + context.holdMs;
  const readers = new Map<string, { readonly offset: number; readonly time: number }>();
  const failingClients = new Set<string>();
  let goal = Infinity;
  let latestBatch = 0;
  context.onCall((call) => {
    if (isWrite(call) && call.outcome === 'ok' && call.start > since && !call.duplicate) goal = Math.min(goal, call.offset ?? Infinity);
    if (call.op === 'read-balances' && call.outcome === 'ok') failingClients.delete(call.client);
    if (call.op === 'read-balances' && call.outcome !== 'ok') failingClients.add(call.client);
    if (!isTailBatch(call)) return;
    latestBatch = call.start;
    readers.set(call.reader, { offset: call.received.at(-1)?.offset ?? readers.get(call.reader)?.offset ?? 0, time: call.start });
  });
  const hasFailedOver = (): boolean =>
    readers.size > 0 &&
    failingClients.size === 0 &&
    [...readers.values()].every(({ offset, time }) => offset >= goal || time < latestBatch - READER_GONE_MS);
  const limits = progressLimits(context.maxUnavailableMs ?? 0);
  await holdFor(context, { ms: 0, since });
  if (await waitFor(context, () => goal < Infinity, limits.callMs + MARGIN_MS))
    await waitFor(context, hasFailedOver, limits[limit] + MARGIN_MS);
}

/** Waits until another node leads, or writes are fast nevertheless. */
async function awaitFastWrites(context: FaultContext, victim: string): Promise<void> {
  const since = now();
  const writes: Call[] = [];
  context.onCall((call) => {
    if (isWrite(call) && call.outcome === 'ok' && call.start > since && !call.duplicate) writes.push(call);
  });
  const isReplaced = (): boolean => context.monitor.nodes().some(({ id, role }) => role === 'leader' && id !== victim);
  await waitFor(context, () => isReplaced() || isSlow(writes) === false, SLOW_DISK.limitMs + MARGIN_MS);
}

/** Without `delayMs`, the writes hang. */
async function impairDisk(context: FaultContext, delay: { readonly delayMs?: number }): Promise<FaultOutcome> {
  const impairments = control(context, 'impairments');
  const victim = await context.monitor.leader(context.signal);
  const isHung = delay.delayMs === undefined;
  impairments.set(victim, { kind: 'writes', path: control(context, 'disks').dataDirectory(victim), ...delay });
  try {
    const effect = isHung ? 'hang' : `take ${delay.delayMs} ms longer`;
    context.begin({ victims: [victim], description: `made the disk writes of the leader ${victim} ${effect}` });
    if (!(await waitFor(context, () => impairments.hasEffect(victim), PROOF_MS))) return noEffect(`${victim} wrote nothing`);
    if (!isHung) await awaitFastWrites(context, victim);
    await awaitFailover(context, 'tailMs');
    return { tookEffect: true, evidence: `the writes of ${victim} were ${isHung ? 'blocked' : 'delayed'}` };
  } finally {
    impairments.set(victim, undefined);
  }
}

export const GRAY_NODE_FAULTS: readonly Fault[] = [
  {
    name: 'hung-disk',
    summary: "Blocks the writes to the leader's disk, until writers and readers have failed over.",
    proof: 'A write of the node is blocked.',
    needs: ['impairments', 'disks'],
    holdMs: [1_500, 10_000],
    overheadMs: 2_000,
    awaitsFailover: true,
    inject: (context) => impairDisk(context, {}),
  },
  {
    name: 'slow-disk',
    summary: `Delays each write to the leader's disk by ${SLOW_DISK.delayMs} ms, until payments no longer wait for it.`,
    proof: 'A write of the node is delayed.',
    needs: ['impairments', 'disks'],
    holdMs: [0, 5_000],
    overheadMs: 15_000,
    awaitsFailover: true,
    inject: (context) => impairDisk(context, { delayMs: SLOW_DISK.delayMs }),
  },
  {
    name: 'large-packet-loss',
    summary: 'Drops the large packets that the leader sends to its peers, or exchanges with them, until clients have failed over.',
    proof: `The proxy holds a packet of more than ${PACKET_LOSS.bytes} bytes, and with it the rest of its connection.`,
    needs: ['network'],
    holdMs: [1_500, 10_000],
    overheadMs: 2_500,
    awaitsFailover: true,
    async inject(context) {
      const victim = await context.monitor.leader(context.signal);
      const [linksOf, direction] = context.random.chance(0.5) ? [linksFrom, 'from'] : [linksBetween, 'from and to'];
      const rule = control(context, 'network').apply(linksOf([victim], context.target.nodes()), PACKET_LOSS);
      try {
        context.begin({ victims: [victim], description: `dropped the large packets ${direction} the leader ${victim}` });
        if (!(await waitFor(context, () => rule.affected().bytes > 0, PROOF_MS))) return noEffect('no large packet used the links');
        await awaitFailover(context, 'tailMs');
        return { tookEffect: true, evidence: `the proxy held ${traffic(rule)}` };
      } finally {
        rule.remove();
      }
    },
  },
];

export const CUT_OFF_GATEWAY: Fault = {
  name: 'cut-off-gateway',
  summary: 'Cuts the gateway that serves an event stream off from all nodes, until its clients have moved to the other one.',
  proof: 'The proxy holds traffic of that gateway.',
  needs: ['gateway', 'network'],
  holdMs: [1_500, 10_000],
  overheadMs: 10_000,
  awaitsFailover: true,
  async inject(context) {
    const gateways = defined(context.gateways, 'the gateways');
    const balancer = defined(gateways.balancer, 'the load balancer');
    const victim = balancer.streamingBackend() ?? context.random.pick(gateways.names());
    const rule = control(context, 'network').apply(linksBetween([victim], context.target.nodes()), { kind: 'block' });
    balancer.unhealthy = victim;
    try {
      context.begin({ victims: [victim], description: `cut ${victim} off from all nodes` });
      await awaitFailover(context, 'streamMs');
      return { tookEffect: rule.affected().bytes > 0, evidence: `the proxy held ${traffic(rule)}` };
    } finally {
      balancer.unhealthy = undefined;
      rule.remove();
    }
  },
};
