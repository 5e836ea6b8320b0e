// Ends a process whose exit hangs. Node.js joins its threads when it exits, so one call to a hung volume would keep the
// process alive forever. No JavaScript runs by then, so another process has to kill it.
import { spawn } from 'node:child_process';

const EXIT_TIMEOUT_MS = 2_000;

/** Its standard input ends when the parent has exited. */
const PROGRAM = `
const parent = Number(process.argv[1]);
process.stdin.on('close', () => process.exit()).resume();
setTimeout(() => {
  if (process.ppid === parent) process.kill(parent, 'SIGKILL');
  process.exit();
}, ${EXIT_TIMEOUT_MS});`;

/**
 * Starts the watchdog at any exit with unfinished work. The returned function starts it earlier, before a last step
 * that may block.
 */
export function watchExit(): () => void {
  let isNeeded = true;
  const start = (): void => {
    if (!isNeeded) return;
    isNeeded = false;
    try {
      spawn(process.execPath, ['--eval', PROGRAM, String(process.pid)], {
        env: { ...process.env, NODE_OPTIONS: '' },
        stdio: ['pipe', 'ignore', 'ignore'],
      })
        .on('error', () => undefined)
        .unref();
    } catch {
      // Without the memory for another process, the exit proceeds unwatched.
    }
  };
  process.once('exit', start).once('beforeExit', () => process.off('exit', start));
  return start;
}
