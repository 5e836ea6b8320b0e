// Actors for node replacement under load: an operator that replaces nodes one at a time, a killer that crashes nodes
// concurrently, and a reader that tails the log throughout. Choices are seeded, but timing is not deterministic. The
// tests make their own assertions.
import assert from 'node:assert/strict';
import { rename } from 'node:fs/promises';
import { dirname } from 'node:path';
import type { TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Ledgerline, LedgerlineError } from '@ledgerline/client';
import { EXIT } from '../../../cmd/shared/exit.ts';
import type { Random } from '../../../cmd/shared/random.ts';
import type { DevCluster, NodeExit } from '../../../cmd/testkit/dev-cluster.ts';
import { type LogLine, linesSinceStart } from '../../support/file-damage.ts';
import type { Load } from '../../support/load.ts';
import { commandsOf, until } from '../../support/processes.ts';

/** Time limit for all partitions to converge on one change, including any kills in that time. */
const CHANGE_MS = 120_000;
/** The time that a removed node gets to exit by itself, even if it seems to know too few members for that. */
const EXIT_GRACE_MS = 15_000;
/** A command that times out is retried. */
const COMMAND_TIMEOUT = '20s';
/** Delay before a failed command is retried. */
const AGAIN_MS = 500;
/**
 * Probability of waiting for a killed node to restart before the next kill, and for a new node to be ready before it is
 * added.
 */
const BACK_CHANCE = 0.8;
/** Exit codes after which a membership change is retried, because node crashes can cause them. */
const PASSING: readonly (number | null)[] = [EXIT.failed, EXIT.unreachable, EXIT.noQuorum, EXIT.outcomeUnknown];

/** Whether a node is serving, waiting to join, or has exited. */
async function isBack(cluster: DevCluster, node: string): Promise<boolean> {
  if (!cluster.isRunning(node)) return true;
  return (await linesSinceStart(cluster, node)).some(({ msg }) => msg === 'serving' || msg.startsWith('waiting to be'));
}

/** Records the nodes that exited without being killed. */
export class Exits {
  readonly #exits: NodeExit[] = [];

  readonly onUnexpectedExit = (exit: NodeExit): void => {
    this.#exits.push(exit);
  };

  has(node: string): boolean {
    return this.#exits.some(({ id }) => id === node);
  }

  /** Asserts that exactly these nodes exited, each cleanly. */
  check(nodes: readonly string[]): void {
    const others = this.#exits.filter(({ id, code }) => !nodes.includes(id) || code !== 0);
    assert.deepEqual(others, [], 'nobody ends who was not removed');
  }
}

/** Kills one node at a time and restarts it shortly afterwards. */
export class Killer {
  kills = 0;
  /** The node that is currently down and will be restarted. */
  victim: string | undefined;
  readonly #cluster: DevCluster;
  readonly #random: Random;
  readonly #stopping = new AbortController();
  readonly #done: Promise<void>;

  /** `pauseMs` is the mean time between kills. It stops killing after `killsMax` kills. */
  constructor(cluster: DevCluster, random: Random, { pauseMs, killsMax }: { readonly pauseMs: number; readonly killsMax: number }) {
    this.#cluster = cluster;
    this.#random = random;
    this.#done = this.#run(pauseMs, killsMax);
    this.#done.catch(() => this.#stopping.abort());
  }

  /** Resolves once every killed node has been restarted. */
  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#done;
  }

  async #run(pauseMs: number, killsMax: number): Promise<void> {
    const { signal } = this.#stopping;
    while (this.kills < killsMax) {
      await sleep(this.#random.between(0, 2) * pauseMs, undefined, { signal }).catch(() => undefined);
      if (signal.aborted) return;
      const running = this.#cluster.ids().filter((id) => this.#cluster.isRunning(id));
      this.victim = running[this.#random.integer(0, running.length - 1)];
      if (this.victim === undefined) continue;
      await this.#cluster.kill(this.victim);
      this.kills++;
      await sleep(this.#random.between(0, 500));
      this.#cluster.startNode(this.victim);
      const { victim } = this;
      this.victim = undefined;
      // Usually waits for the node to recover. Startup time depends on the machine, and a cluster whose nodes are all
      // starting tests nothing.
      if (this.#random.chance(BACK_CHANCE)) await until(`${victim} is back`, () => isBack(this.#cluster, victim), CHANGE_MS);
    }
  }
}

export interface OperatorOptions {
  readonly cluster: DevCluster;
  readonly exits: Exits;
  /** The concurrent killer, if any. */
  readonly killer: Pick<Killer, 'victim'> | undefined;
  readonly random: Random;
  readonly say: (words: string) => void;
}

/** Replaces nodes through the CLI, and waits for each old node to exit. */
export class Operator {
  /** In order of replacement. */
  readonly replaced: string[] = [];
  readonly joined: string[] = [];
  /** The number of retried commands. */
  repeats = 0;
  readonly #options: OperatorOptions;
  #next: number;

  constructor(options: OperatorOptions) {
    this.#options = options;
    this.#next = options.cluster.ids().length + 1;
  }

  /** `replace` uses a single command. `one-by-one` adds and promotes the new node, then removes the old one. */
  async replace(old: string, how: 'replace' | 'one-by-one'): Promise<void> {
    const { cluster, exits, killer, random, say } = this.#options;
    const startedAt = performance.now();
    const by = `n${this.#next++}`;
    const addresses = await cluster.startJoining(by);
    if (random.chance(BACK_CHANCE)) await until(`${by} waits`, () => isBack(cluster, by), CHANGE_MS);
    const at = ['--peer', addresses.peer, '--client', addresses.client];
    if (how === 'replace') await this.#change('replace', old, '--by', by, ...at);
    else {
      await this.#change('add', by, ...at);
      await this.#change('promote', by);
      await this.#change('remove', old);
    }
    this.replaced.push(old);
    this.joined.push(by);
    const removedAt = performance.now();
    let isStopped = false;
    const isGone = async (): Promise<boolean> => {
      const reason = performance.now() > removedAt + EXIT_GRACE_MS ? await this.#reasonToStop(old) : undefined;
      if (reason !== undefined && killer?.victim !== old) {
        say(`stopping ${old}, which ${reason}`);
        await cluster.kill(old, 'SIGTERM');
        isStopped = true;
      }
      return (isStopped || exits.has(old)) && killer?.victim !== old && !cluster.isRunning(old);
    };
    await until(`${old}, which was removed, exits by itself`, isGone, CHANGE_MS);
    cluster.forget(old);
    say(`${old} by ${by}, ${how}: ${Math.round(performance.now() - startedAt)} ms`);
  }

  /** Why the operator must stop a removed node that has not exited, if that is a documented case. */
  async #reasonToStop(node: string): Promise<string | undefined> {
    const lines = await linesSinceStart(this.#options.cluster, node);
    return this.#knowsTooFewMembers(lines) ? 'knows fewer than two current members' : undefined;
  }

  /**
   * A removed node exits once two peers have confirmed its removal. If it was down during an earlier replacement too,
   * it dials a node that no longer exists instead of the new one, and the operator must stop it.
   */
  #knowsTooFewMembers(lines: readonly LogLine[]): boolean {
    const dialed = new Set(
      lines.flatMap(({ event, about }) => (/^peer-(connected|lost|refused-us)$/.test(`${event}`) ? [`${about}`] : [])),
    );
    const current = [...dialed].filter((id) => !this.replaced.includes(id));
    return lines.some(({ msg }) => msg === 'serving') && current.length < 2 && dialed.size > current.length;
  }

  /** Resolves once all partitions have converged. */
  async #change(...args: string[]): Promise<void> {
    const { cluster, say } = this.#options;
    const end = performance.now() + CHANGE_MS;
    for (;;) {
      const { code, out, err } = await commandsOf(cluster).run('members', ...args, '-o', 'json', '--timeout', COMMAND_TIMEOUT);
      if (code === EXIT.ok) {
        assert.equal((JSON.parse(out) as { converged: boolean }).converged, true, out);
        return;
      }
      const words = `members ${args.slice(0, 2).join(' ')} ended with ${code}: ${err.trim()}`;
      assert.ok(PASSING.includes(code), words);
      assert.ok(performance.now() < end, `not within ${CHANGE_MS} ms: ${words}`);
      say(words);
      this.repeats++;
      await sleep(AGAIN_MS);
    }
  }
}

/** A service that tails one partition from its first transaction, across all node failures and replacements. */
export class Reader {
  /** `offset id` of each transaction of the load. */
  readonly lines: string[] = [];
  offset = 0;
  readonly #stopping = new AbortController();
  readonly #done: Promise<void>;

  constructor(ledger: Ledgerline, partition: number) {
    this.#done = this.#run(ledger, partition);
    this.#done.catch(() => this.#stopping.abort());
  }

  /** Checks that the tailed transactions match the acknowledgements of the partition's writers. */
  async finish(load: Load, to: number): Promise<void> {
    await until(`the reader is at ${to}`, () => this.offset >= to || this.#stopping.signal.aborted, 60_000);
    this.#stopping.abort();
    await this.#done;
    const told = [...load.acknowledged].sort((left, right) => left.offset - right.offset);
    assert.deepEqual(
      this.lines,
      told.map(({ offset, id }) => `${offset} ${id}`),
      'the reader was given what the writers were told',
    );
  }

  async #run(ledger: Ledgerline, partition: number): Promise<void> {
    try {
      for await (const { offset, deltas } of ledger.tail({ partition, signal: this.#stopping.signal })) {
        assert.equal(offset, this.offset + 1, 'no gaps and no repeats');
        this.offset = offset;
        const [put] = deltas;
        if (put?.kind === 'put') this.lines.push(`${offset} ${Buffer.from(put.key).toString()}`);
      }
    } catch (error) {
      if (!LedgerlineError.is(error) || error.code !== 'ABORTED') throw error;
    }
  }
}

/** Runs a test. On failure, keeps the cluster directory with the data and logs of all nodes, and reports its path. */
export async function keptOnFailure(context: TestContext, cluster: DevCluster, run: () => Promise<void>): Promise<void> {
  try {
    await run();
  } catch (error) {
    await cluster.stop('SIGKILL');
    const [node = ''] = cluster.ids();
    const directory = dirname(dirname(cluster.configFile(node)));
    await rename(directory, `${directory}-failed`);
    context.diagnostic(`the nodes' directories are kept in ${directory}-failed`);
    throw error;
  }
}
