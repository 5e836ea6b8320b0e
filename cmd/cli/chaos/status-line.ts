// Shows the progress of a chaos run on stderr: a line for each fault and election and, on a terminal, a live status
// line below them.

import { escapedLine, escapedText } from '../../../rpc/formats/printable.ts';
import { type Call, isWrite } from '../../chaos/record/calls.ts';
import type { RunEvent } from '../../chaos/record/run-record.ts';
import type { RunObserver } from '../../chaos/run.ts';
import type { Context } from '../common/context.ts';

const REFRESH_MS = 250;
/** The number of refreshes over which the rate is averaged. */
const RATE_SAMPLES = 4;
const ERASE_LINE = '\r\u001b[2K';
const MARKS = { leader: 'L', follower: 'f', candidate: 'c', learner: 'l', unreachable: '.' } as const;

export class StatusLine implements RunObserver {
  readonly #context: Pick<Context, 'streams' | 'isTerminal'>;
  readonly #durationMs: number;
  readonly #timer: NodeJS.Timeout | undefined;
  readonly #marks = new Map<string, string>();
  /** The number of acknowledged writes at the latest refreshes. */
  readonly #samples: { readonly time: number; readonly acknowledged: number }[] = [];
  #loadStart: number | undefined;
  #phase = '';
  #active: readonly string[] = [];
  #term = 0;
  #acknowledged = 0;
  #unknown = 0;

  constructor(context: Pick<Context, 'streams' | 'isTerminal'>, durationMs: number) {
    this.#context = context;
    this.#durationMs = durationMs;
    this.#timer = context.isTerminal ? setInterval(() => this.#refresh(), REFRESH_MS) : undefined;
  }

  onPhase(description: string): void {
    this.#phase = description;
    this.print(description);
  }

  onActive(descriptions: readonly string[]): void {
    for (const description of descriptions) if (!this.#active.includes(description)) this.print(description);
    this.#active = [...descriptions];
  }

  onCall(call: Call): void {
    if (!isWrite(call)) return;
    if (call.outcome === 'ok' && call.duplicate !== true) this.#acknowledged++;
    if (call.outcome === 'unknown') this.#unknown++;
  }

  onEvent(event: RunEvent): void {
    if (event.kind === 'load') this.#loadStart ??= performance.now();
    if (event.kind === 'error') this.print(`error: ${event.message}`);
    if (event.kind === 'check' && !event.passed) this.print(`${event.name} failed: ${event.detail}`);
    if (event.kind === 'fault') this.print(`  ${event.name} ${event.tookEffect ? 'took effect' : 'had NO EFFECT'}: ${event.evidence}`);
    if (event.kind === 'inapplicable') this.print(`  ${event.name} was skipped: the service has no traffic that it could affect`);
    if (event.kind !== 'node') return;
    if (event.role === 'removed') this.#marks.delete(event.node);
    else this.#marks.set(event.node, MARKS[event.role]);
    if (event.role !== 'leader' || event.term <= this.#term) return;
    this.#term = event.term;
    this.print(`  ${event.node} is the leader in term ${event.term}`);
  }

  print(text: string): void {
    this.#context.streams.err(`${this.#timer === undefined ? '' : ERASE_LINE}${this.#elapsed()}  ${escapedText(text)}\n`);
  }

  close(): void {
    clearInterval(this.#timer);
    if (this.#timer !== undefined) this.#context.streams.err(ERASE_LINE);
  }

  #refresh(): void {
    const latest = { time: performance.now(), acknowledged: this.#acknowledged };
    const oldest = (this.#samples.push(latest) > RATE_SAMPLES ? this.#samples.shift() : this.#samples[0]) ?? latest;
    const rate = Math.round(((latest.acknowledged - oldest.acknowledged) * 1000) / Math.max(1, latest.time - oldest.time));
    const line = [
      `${this.#elapsed()}/${clockText(this.#durationMs)}`,
      `[${[...this.#marks.values()].join('')}]`,
      `${this.#acknowledged.toLocaleString('en-US')} acknowledged`,
      `${rate}/s`,
      `${this.#unknown} unknown`,
      this.#active.join('; ') || this.#phase,
    ].join('  ');
    // A line that wraps could not be erased.
    this.#context.streams.err(`${ERASE_LINE}${escapedLine(line).slice(0, (process.stderr.columns || 80) - 1)}`);
  }

  #elapsed(): string {
    return clockText(this.#loadStart === undefined ? 0 : performance.now() - this.#loadStart);
  }
}

function clockText(ms: number): string {
  const seconds = Math.floor(ms / 1000);
  return [Math.floor(seconds / 60), seconds % 60].map((part) => String(part).padStart(2, '0')).join(':');
}
