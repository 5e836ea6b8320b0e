// Tunes the optimizing compiler of V8 in a node.
import { setFlagsFromString } from 'node:v8';

/**
 * V8 14.6, that of Node.js 26, converts counters above 2^31 between integers and doubles, with checks, at every step of
 * a sum. Other versions may lack the option, and would print a warning.
 */
export function tuneCompiler(): void {
  if (process.versions.v8.startsWith('14.6.')) setFlagsFromString('--no-additive-safe-int-feedback');
}
