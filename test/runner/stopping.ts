// Stops a test process together with the servers that it started. It has no process group of its own, because Node.js
// would also start a session, and Linux applies priorities only within a session.
import { type ChildProcess, execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { constants } from 'node:os';

/** The time that a stopped test has to remove its containers. */
const GRACE_MS = 10_000;

/** Waits for the process, and returns why it failed, if it did. `stop` terminates it and its descendants. */
export async function exitOf(child: ChildProcess, stop?: AbortSignal): Promise<string | undefined> {
  let tree: readonly number[] = [];
  const terminate = (): void => {
    tree = treeOf(child);
    signalAll(tree, 'SIGTERM');
    setTimeout(() => child.kill('SIGKILL'), GRACE_MS).unref();
  };
  stop?.addEventListener('abort', terminate);
  const [code, signal] = (await once(child, 'exit')) as [number | null, string | null];
  stop?.removeEventListener('abort', terminate);
  signalAll(tree.slice(1), 'SIGKILL');
  return code === 0 ? undefined : `exited with ${signal ?? `code ${code}`}`;
}

/** The process and its descendants. Those in other process groups have watchdogs, which must survive to clean up. */
function treeOf(child: ChildProcess): number[] {
  const listing = execFileSync('ps', ['-A', '-o', 'pid=', '-o', 'ppid=', '-o', 'pgid='], { encoding: 'utf8' });
  const rows = [...listing.matchAll(/(\d+) +(\d+) +(\d+)/g)].map(([, pid, parent, group]) => ({
    pid: Number(pid),
    parent: Number(parent),
    group,
  }));
  const tree = rows.filter(({ pid }) => pid === child.pid);
  for (const { pid, group } of tree) tree.push(...rows.filter((row) => row.parent === pid && row.group === group));
  return tree.map(({ pid }) => pid);
}

function signalAll(pids: readonly number[], signal: NodeJS.Signals): void {
  for (const pid of pids) {
    try {
      process.kill(pid, signal);
    } catch {
      // It has already exited.
    }
  }
}

/** Returns a signal that Ctrl-C and its equivalents abort. They also set the exit code. */
export function watchInterruption(): AbortSignal {
  const controller = new AbortController();
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
    process.on(signal, () => {
      process.exitCode = 128 + constants.signals[signal];
      controller.abort();
    });
  }
  return controller.signal;
}
