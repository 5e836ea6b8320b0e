// The steps that process faults and disk faults share: choosing victims, keeping a fault active, and observing nodes.
import { setTimeout as sleep } from 'node:timers/promises';
import { defined } from '../../../consensus/vocabulary/assert.ts';
import { now } from '../record/calls.ts';
import type { ControlName, Controls } from '../targets/target.ts';
import type { FaultContext, FaultOutcome } from './fault.ts';

const POLL_MS = 25;
/** A stopped node refuses connections at once. A running one responds within this time, even under load. */
export const PROBE_MS = 3_000;
/** How long a fault waits for an observation that normally takes a second or two. */
export const PROOF_MS = 30_000;

/** A control that the fault lists in `needs`. */
export function control<Name extends ControlName>({ target }: FaultContext, name: Name): NonNullable<Controls[Name]> {
  return defined(target.controls[name], `the target's control of ${name}`) as NonNullable<Controls[Name]>;
}

export function noEffect(evidence: string): FaultOutcome {
  return { tookEffect: false, evidence };
}

export function ignored(evidence: string): FaultOutcome {
  return { tookEffect: false, evidence, wasIgnored: true };
}

/** Chooses the leader or a follower with equal probability. `title` is, for example, "the leader n2". */
export async function chooseVictim({
  monitor,
  random,
  signal,
  target,
}: FaultContext): Promise<{ readonly victim: string; readonly title: string }> {
  const leader = await monitor.leader(signal);
  const followers = target.nodes().filter((node) => node !== leader);
  const isLeader = random.chance(0.5) || followers.length === 0;
  const victim = isLeader ? leader : random.pick(followers);
  return { victim, title: `the ${isLeader ? 'leader' : 'follower'} ${victim}` };
}

/** Sleeps until `ms` after the time `since`. */
export async function holdFor({ signal }: FaultContext, { ms, since }: { readonly ms: number; readonly since: number }): Promise<void> {
  await sleep(Math.max(0, since + ms - now()), undefined, { signal });
}

/** Polls until `find` returns a value. Returns `undefined` if `limitMs` passes first. */
export async function observe<T>(
  { signal }: FaultContext,
  limitMs: number,
  find: () => T | undefined | Promise<T | undefined>,
): Promise<T | undefined> {
  const deadline = now() + limitMs;
  for (;;) {
    const found = await find();
    if (found !== undefined || now() > deadline) return found;
    await sleep(POLL_MS, undefined, { signal });
  }
}

/** Returns the nodes that still respond. The timeout is at least `holdMs`, to allow for a slow node. */
export async function responding({ monitor, holdMs }: FaultContext, nodes: readonly string[]): Promise<string[]> {
  const views = await Promise.all(nodes.map((node) => monitor.probe(node, Math.max(PROBE_MS, holdMs))));
  return views.filter(({ role }) => role !== 'unreachable').map(({ id }) => id);
}

/** The first index in the log of each node, or 0 for a node that does not respond. */
export function firstIndexes({ monitor }: FaultContext): number[] {
  return monitor.nodes().map(({ storage }) => storage?.firstIndex ?? 0);
}

/** Runs a command on the nodes concurrently. Waits for all even if one fails, so that none finishes after healing. */
export async function onEach(nodes: readonly string[], command: (node: string) => Promise<void>): Promise<void> {
  for (const result of await Promise.allSettled(nodes.map(command))) if (result.status === 'rejected') throw result.reason;
}

/** Such as "n1, n2 and n3". */
export function listed(nodes: readonly string[]): string {
  return new Intl.ListFormat('en-GB').format(nodes);
}
