// The `next` of a page: a position in a list, together with the query that selected the list. A position alone is also
// a valid cursor. The routes define the format of their positions.
import type { FastifyRequest } from 'fastify';
import { z } from 'zod';
import { Problem } from './problem.ts';

const PREFIX = 'q1-';
/** The longest parameter that a cursor stores, as JSON. A caller may repeat it, and proxies limit URLs to 8 KiB. */
const STORED_CHARACTERS_MAX = 2_048;
/** The parameters of a group are mutually exclusive, so an explicit one replaces all that are stored. */
const EXCLUSIVE = [
  ['prefix', 'prefixBase64', 'from', 'fromBase64'],
  ['prefix', 'prefixBase64', 'to', 'toBase64'],
  ['from', 'after', 'since'],
];

/**
 * Callers have stored cursors whose JSON has `cursor` twice: first the whole position, and last its part before `~`.
 * `JSON.parse` keeps the last, which would pass in another history.
 */
const WHOLE_POSITION = /^\{"cursor":"([\w.~-]+)",/;

/** `null` stands for a value that was too long to store. */
const StoredQuery = z.object({ cursor: z.string() }).catchall(z.union([z.string(), z.array(z.string()), z.null()]));

export function badCursor(): Problem {
  return new Problem('INVALID', 'the parameter `cursor` is not the `next` of a page of this list');
}

/** Returns the cursor that continues the list of `request` after `position`. */
export function nextCursor(request: FastifyRequest, position: string): string {
  const stored = Object.entries(Object(request.query))
    .filter(([name]) => name !== 'cursor')
    .map(([name, value]) => [name, JSON.stringify(value).length > STORED_CHARACTERS_MAX ? null : value]);
  if (stored.length === 0 && !position.includes('~')) return position;
  return PREFIX + Buffer.from(JSON.stringify({ ...Object.fromEntries(stored), cursor: position })).toString('base64url');
}

/** Returns the query with the parameters that its cursor stores, and with the position as `cursor`. Throws INVALID. */
export function resumedQuery({ query, params }: FastifyRequest): unknown {
  const { cursor, ...explicit } = Object(query);
  if (typeof cursor !== 'string' || !cursor.startsWith(PREFIX)) return query;
  const isReplaced = (name: string): boolean =>
    name in explicit ||
    (name === 'id' && Object(params).id !== '-') ||
    EXCLUSIVE.some((group) => group.includes(name) && group.some((other) => other in explicit));
  const kept = Object.entries(storedQuery(cursor)).filter(([name]) => !isReplaced(name));
  const [missing] = kept.find(([, value]) => value === null) ?? [];
  if (missing !== undefined)
    throw new Problem('INVALID', `the parameter \`${missing}\` was too long to be stored in the cursor`, {
      hint: 'repeat it with each page',
    });
  return { ...Object.fromEntries(kept), ...explicit };
}

function storedQuery(cursor: string): z.infer<typeof StoredQuery> {
  try {
    const text = Buffer.from(cursor.slice(PREFIX.length), 'base64url').toString();
    const stored = StoredQuery.parse(JSON.parse(text));
    return { ...stored, cursor: WHOLE_POSITION.exec(text)?.[1] ?? stored.cursor };
  } catch {
    throw badCursor();
  }
}
