// `ledgerline demo` (`make demo`): a chaos run with the `bank` workload and killed nodes, in a temporary directory. It
// prints a short summary instead of keeping a report. The load is fixed, so the summary has no rate or latency.
import { randomInt } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { decimalText } from '../../../rpc/formats/amounts.ts';
import { parseLogLine } from '../../chaos/check/log-lines.ts';
import { type Call, isWrite } from '../../chaos/record/calls.ts';
import { readLines } from '../../chaos/record/read-run.ts';
import type { RunResult } from '../../chaos/record/result.ts';
import { runFiles } from '../../chaos/record/run-files.ts';
import { type RunEvent, replicasSchema } from '../../chaos/record/run-record.ts';
import { type RunObserver, runChaos } from '../../chaos/run.ts';
import { BANK_ASSET, OPENING_CENTS } from '../../chaos/workloads/bank.ts';
import { EXIT, type ExitCode } from '../../shared/exit.ts';
import { parseInteger } from '../../shared/parse-integer.ts';
import { withTemporaryDirectory } from '../../shared/temporary-directory.ts';
import { folded, stdoutWidth, wordsOf } from '../../shared/terminal-text.ts';
import { type Context, rendererOf } from '../common/context.ts';
import type { Renderer } from '../common/render.ts';
import type { DemoArguments } from '../serve/server-commands.ts';

/** Operations per second. It is low, so that two cores can run the clients and three nodes that keep restarting. */
const RATE_PER_CLIENT = 15;
/** Both limits cap the rate, so that a laptop keeps up and the checker can hold the history in memory. */
const RATE_MAX = 1_000;
const OPERATIONS_MAX = 750_000;
/** Generous, because the demo checks safety, not availability, and must also pass on an overloaded machine. */
const MAX_UNAVAILABLE_MS = 60_000;
/** The maximum number of problems to list. */
const PROBLEMS_MAX = 10;

export async function runDemo(args: DemoArguments, context: Context): Promise<ExitCode> {
  const seconds = parseInteger(args.seconds, { name: '--seconds', min: 5, max: 3_600 });
  const clients = parseInteger(args.clients, { name: '--clients', min: 1, max: 64 });
  const accounts = parseInteger(args.accounts, { name: '--accounts', min: 2, max: 10_000 });
  const render = rendererOf(args, context);
  const observer = new DemoObserver(render, accounts);
  return withTemporaryDirectory(join(tmpdir(), 'ledgerline-demo-'), async (directory) => {
    const result = await runChaos({
      directory,
      seed: randomInt(2 ** 31),
      durationMs: seconds * 1000,
      rate: Math.min(clients * RATE_PER_CLIENT, RATE_MAX, Math.floor(OPERATIONS_MAX / seconds)),
      workloads: ['bank'],
      workloadSize: { clients, accounts },
      faults: ['kill-leader', 'kill-minority'],
      nodes: 3,
      partitions: 1,
      isTls: false,
      maxUnavailableMs: MAX_UNAVAILABLE_MS,
      prefix: '',
      signal: context.signal,
      observer,
    });
    context.signal.throwIfAborted();
    const summary = summarize(result, observer, await readFirstLog(directory));
    render.document(summary, () => summaryText(summary));
    return summary.pass ? EXIT.ok : EXIT.failed;
  });
}

/** Prints the progress of the run, and collects the statistics that the checker does not report. */
export class DemoObserver implements RunObserver {
  readonly totalCents: bigint;
  /** Sets of idempotency keys, because some writes are sent more than once. */
  readonly acknowledged = new Set<string>();
  readonly declined = new Set<string>();
  readonly holds = new Set<string>();
  conflicts = 0;
  resolved = 0;
  readonly #render: Pick<Renderer, 'note'>;
  readonly #accounts: number;
  #startedAt = 0;

  constructor(render: Pick<Renderer, 'note'>, accounts: number) {
    this.#render = render;
    this.#accounts = accounts;
    this.totalCents = BigInt(OPENING_CENTS * accounts);
  }

  onPhase(): void {}

  onEvent(event: RunEvent): void {
    if (event.kind === 'fault') this.#note(`started ${event.victims.join(' and ')} again`);
    if (event.kind !== 'load') return;
    if (event.state === 'started') {
      this.#startedAt = performance.now();
      this.#note(`three nodes are up, ${this.#accounts} accounts hold ${decimalText(this.totalCents, BANK_ASSET)} together`);
    } else {
      this.#note('the clients have stopped; reading the whole log and all balances from every node');
    }
  }

  onActive(descriptions: readonly string[]): void {
    for (const description of descriptions) this.#note(description.replace(/^killed[^,]*/, '$& with SIGKILL'));
  }

  onCall(call: Call): void {
    if (call.op === 'resolve' && call.outcome === 'ok') this.resolved++;
    if (call.op === 'resolve' && call.result === 'committed') this.acknowledged.add(call.key);
    if (!isWrite(call)) return;
    if (call.error === 'CONFLICT') this.conflicts++;
    if (call.outcome === 'declined') this.declined.add(call.key);
    if (call.outcome !== 'ok') return;
    this.acknowledged.add(call.key);
    if (call.op === 'hold') this.holds.add(call.key);
  }

  #note(text: string): void {
    this.#render.note(`${((performance.now() - this.#startedAt) / 1000).toFixed(1).padStart(5)} s  ${text}`);
  }
}

interface LogSummary {
  /** The number of transactions that moved or reserved money. */
  readonly committed: number;
  readonly digest: string;
}

/** Summarizes only the first node's log, because the checker has already compared the others with it. */
async function readFirstLog(directory: string): Promise<LogSummary> {
  const files = runFiles(directory);
  const [first] = replicasSchema.parse(JSON.parse(await readFile(files.replicas, 'utf8').catch(() => '[]')));
  let committed = 0;
  for (const { text } of first === undefined ? [] : readLines(files.log(first.node, 1))) {
    const line = parseLogLine(text);
    if ('value' in line && 'key' in line.value && (line.value.legs?.length || line.value.holds?.length)) committed++;
  }
  return { committed, digest: first?.digest ?? '' };
}

/** The output of `-o json`. An inconclusive run does not pass. */
export function summarize({ verdict, checks, counts, longestUnavailableMs }: RunResult, observed: DemoObserver, log: LogSummary) {
  const check = (name: string) => checks.find((one) => one.name === name);
  const problems = [
    ...checks.flatMap(({ violations }) => violations.map(({ message }) => message)),
    ...checks.filter(({ status }) => status === 'inconclusive').map(({ detail }) => detail),
  ];
  return {
    pass: verdict === 'PASS',
    acknowledged: observed.acknowledged.size,
    committed: log.committed,
    lost: check('durability')?.violationCount ?? 0,
    duplicated: check('exactly-once')?.violationCount ?? 0,
    outOfOrder: check('serializability')?.violationCount ?? 0,
    unsettled: counts.unresolved,
    moneyConserved: check('conservation')?.status === 'passed' && check('limits')?.status === 'passed',
    totalCents: String(observed.totalCents),
    logsEqual: check('replicas')?.status === 'passed',
    digest: log.digest,
    problems: problems.slice(0, PROBLEMS_MAX),
    conflicts: observed.conflicts,
    resolved: observed.resolved,
    declined: observed.declined.size,
    holds: observed.holds.size,
    longestGapMs: longestUnavailableMs,
  };
}

export function summaryText(summary: ReturnType<typeof summarize>): string {
  const layout = { width: stdoutWidth() ?? Number.POSITIVE_INFINITY, indent: 40 };
  const row = (label: string, value: string | number): string =>
    folded(`  ${label}`.padEnd(layout.indent), wordsOf(String(value)), layout).join('\n');
  const money = decimalText(BigInt(summary.totalCents), BANK_ASSET);
  return [
    '',
    row('acknowledged', summary.acknowledged),
    row('in the log, on every node', summary.committed),
    row('lost', summary.lost),
    row('duplicated', summary.duplicated),
    row('out of order', summary.outOfOrder),
    row('in doubt, then resolved', summary.resolved),
    row('conflicts, retried', summary.conflicts),
    row('holds placed', summary.holds),
    row('declined', summary.declined),
    row('money', `${money} ${summary.moneyConserved ? 'conserved on every node, no limit exceeded' : 'NOT CONSERVED'}`),
    row('logs and chain digests', summary.logsEqual ? `equal on all nodes (${summary.digest.slice(0, 16)}…)` : 'NOT EQUAL'),
    row('longest gap between acknowledgements', `${(summary.longestGapMs / 1000).toFixed(2)} s`),
    ...summary.problems.map((problem) => `  PROBLEM  ${problem}`),
    '',
    summary.pass
      ? `VERDICT PASS: ${summary.acknowledged} acknowledged transfers, each in the log of every node exactly once`
      : `VERDICT FAIL: ${summary.problems[0] ?? 'see above'}`,
  ].join('\n');
}
