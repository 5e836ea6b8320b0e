// The options that `connect` and `memoryLedger` accept and ignore, because their safe value is the only behaviour.
import type { RetiredOptions } from '../api/api-connect.ts';
import { shown } from './arguments.ts';

/** The values of each option that asked for a behaviour which no longer exists. */
const UNSAFE_VALUES: Readonly<Record<keyof RetiredOptions, readonly unknown[]>> = { strict: [false, 0, 1, 2] };
const CALLS = ['connect', 'memoryLedger'];
/** Marks the process, which can have many clients and several copies of the SDK. */
const WARNED = Symbol.for('ledgerline.retiredOptionReported');

export function isRetiredOption(call: string, name: string): boolean {
  return CALLS.includes(call) && Object.hasOwn(UNSAFE_VALUES, name);
}

/** Emits one warning in a process if an option asks for a less safe behaviour. */
export function reportRetiredOptions(options: RetiredOptions): void {
  for (const [name, unsafe] of Object.entries(UNSAFE_VALUES)) {
    const value: unknown = Reflect.get(options, name);
    if (!unsafe.includes(value) || WARNED in process) continue;
    Object.defineProperty(process, WARNED, { value: true });
    const message = `the option \`${name}: ${shown(value)}\` has no effect, because every check always applies: remove it`;
    process.emitWarning(message, { type: 'LedgerlineWarning', code: 'LEDGERLINE_RETIRED_OPTION' });
  }
}
