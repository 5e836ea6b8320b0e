// Progress bars on stderr, shown only on a terminal and with table output.
import { escapedLine } from '../../../rpc/formats/printable.ts';
import type { ClientContext } from './context.ts';

/** Disposing of it stops it. */
export interface Progress extends Disposable {
  /** `note` is printed after the bar. */
  update(value: number, note?: string): void;
  stop(): void;
}

const NONE: Progress = { update: () => {}, stop: () => {}, [Symbol.dispose]: () => {} };

/** Returns a bar up to `total`, or a no-op if stderr is not a terminal or the output is machine-readable. */
export async function maybeProgress(
  client: Pick<ClientContext, 'isTerminal' | 'render'>,
  options: { readonly label: string; readonly total: number; readonly unit: string },
): Promise<Progress> {
  if (!client.isTerminal || client.render.format !== 'table') return NONE;
  // When bundled, a CommonJS package has only a default export.
  const { default: cliProgress } = await import('cli-progress');
  const bar = new cliProgress.SingleBar({
    format: `${options.label} {bar} {percentage}% | {value}/{total} ${options.unit} | {eta_formatted}{note}`,
    stream: process.stderr,
    clearOnComplete: true,
    hideCursor: true,
  });
  bar.start(options.total, 0, { note: '' });
  return {
    update: (value, note) => bar.update(value, { note: note === undefined ? '' : ` | ${escapedLine(note)}` }),
    stop: () => bar.stop(),
    [Symbol.dispose]: () => bar.stop(),
  };
}
