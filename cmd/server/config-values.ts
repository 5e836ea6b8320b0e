// The kinds of values that several sections of a node's configuration have.
import * as z from 'zod';
import { isNodeId } from '../../consensus/vocabulary/node-id.ts';
import type { NodeId } from '../../consensus/vocabulary/types.ts';

export const nodeId: z.ZodType<NodeId, string> = z
  .string('expected a name such as n1')
  .refine(isNodeId, 'expected 1 to 64 characters of a-z, 0-9 and -, e.g. n1');

export function count(min: number, max: number): z.ZodNumber {
  const expected = `expected a whole number from ${min} to ${max}`;
  return z.number(expected).int(expected).min(min, expected).max(max, expected);
}

/** A number with a unit. `parseValue` returns `undefined` for an invalid one. */
export function inUnits(expected: string, parseValue: (value: string | number) => number | undefined, min = 0) {
  return z.union([z.string(), z.number()], expected).transform((value, context) => {
    const parsed = parseValue(value);
    if (parsed !== undefined && parsed >= min) return parsed;
    context.addIssue({ code: 'custom', message: expected });
    return z.NEVER;
  });
}
