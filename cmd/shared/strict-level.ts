// The strict level of a command, which selects the likely mistakes that it refuses instead of logging them.
import { usageError } from './exit.ts';

const LEVELS = [0, 1, 2, 3] as const;
export type StrictLevel = (typeof LEVELS)[number];

/** Parses `--strict-level`, or else its variable. The default is 0. */
export function parseStrictLevel(flag: unknown, env: NodeJS.ProcessEnv): StrictLevel {
  const text = String(flag ?? (env.LEDGERLINE_STRICT_LEVEL?.trim() || 0));
  const level = LEVELS.find((one) => String(one) === text);
  if (level !== undefined) return level;
  const origin = flag === undefined ? 'LEDGERLINE_STRICT_LEVEL' : '--strict-level';
  throw usageError(`${origin}: '${text}' is not a strict level`, 'write 0, 1, 2 or 3');
}
