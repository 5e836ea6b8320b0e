// Records the CPU time that a test process spends on each of its files, and writes the result when the process exits.
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { cpuTimesOf } from '../support/process-times.ts';

export class CpuMeter {
  readonly #cpuMs = new Map<string, number>();
  #source: string;
  #chargedMs = 0;

  /** The start of the process is charged to `source`. */
  constructor({ source, report }: { readonly source: string; readonly report: string }) {
    this.#source = source;
    process.once('exit', () => {
      this.switchTo(source);
      writeFileSync(report, JSON.stringify([...this.#cpuMs]));
    });
  }

  /** Charges the time from now on to this file. On Linux, a child process counts when it has exited. */
  switchTo(source: string): void {
    const { user, system } = process.cpuUsage();
    const usedMs = (user + system) / 1000 + (cpuTimesOf(process.pid)?.childrenMs ?? 0);
    this.#cpuMs.set(this.#source, (this.#cpuMs.get(this.#source) ?? 0) + usedMs - this.#chargedMs);
    this.#chargedMs = usedMs;
    this.#source = source;
  }
}

/** The milliseconds of each file. A process that was killed has none. */
export function readCpuReport(report: string): ReadonlyMap<string, number> {
  const text = existsSync(report) ? readFileSync(report, 'utf8') : '';
  return new Map(text === '' ? [] : (JSON.parse(text) as [string, number][]));
}
