// Detects a hung worker process: one that computes for longer than any job should, or that makes no progress at all.
// The limit is on CPU time, so that a loaded machine causes no false alarm.
import type { ChildProcess } from 'node:child_process';
import { cpuTimesOf } from './process-times.ts';

/** A running process gets more CPU time than this between two checks, even on a loaded machine. */
const IDLE_MS = 50;
const POLL_MS_MIN = 5_000;

export interface HangWatchOptions {
  /** The CPU time limit, counted from now. */
  readonly cpuMsMax: number;
  readonly onHang: () => void;
  /** Defaults to reading `/proc`. */
  readonly cpuMsOf?: (pid: number | undefined) => number | undefined;
}

/** Calls `onHang` once if the process hangs. Returns a function that stops the watchdog. */
export function watchForHang({ pid }: Pick<ChildProcess, 'pid'>, options: HangWatchOptions): () => void {
  const { cpuMsMax, onHang, cpuMsOf = (id) => cpuTimesOf(id)?.ownMs } = options;
  const cpuMsBefore = cpuMsOf(pid) ?? 0;
  let timer: NodeJS.Timeout;
  const checkAfter = (ms: number, usedBefore: number): void => {
    timer = setTimeout(() => {
      const cpuMs = cpuMsOf(pid);
      const used = cpuMs === undefined ? cpuMsMax : cpuMs - cpuMsBefore;
      if (used >= cpuMsMax || used - usedBefore < IDLE_MS) onHang();
      else checkAfter(Math.max(Math.min(POLL_MS_MIN, cpuMsMax), cpuMsMax - used), used);
    }, ms);
  };
  checkAfter(cpuMsMax, 0);
  return () => clearTimeout(timer);
}
