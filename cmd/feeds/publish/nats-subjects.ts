// Compares and rewrites the subject patterns of NATS, in which `*` is one token and `>` is all remaining ones.

export interface Republish {
  readonly src?: string;
  readonly dest: string;
}

/** Whether some subject matches both patterns. */
export function overlaps(first: string, second: string): boolean {
  const [left, right] = [first.split('.'), second.split('.')];
  for (const [at, token] of left.entries()) {
    const other = right[at];
    if (other === undefined) return false;
    if (token === '>' || other === '>') return true;
    if (token !== other && token !== '*' && other !== '*') return false;
  }
  return left.length === right.length;
}

/** A pattern that covers the subjects under which a stream republishes those of `pattern`, if it republishes any. */
export function republishedAs(pattern: string, { src, dest }: Republish): string | undefined {
  const source = src || '>';
  if (!overlaps(source, pattern)) return undefined;
  const [tokens, sourceTokens] = [pattern.split('.'), source.split('.')];
  const wildcards = tokens.filter((_, at) => sourceTokens[at] === '*');
  const result: string[] = [];
  for (const token of dest.split('.')) {
    const [, index] = /^(?:\$|\{\{ *wildcard *\( *)(\d+)/i.exec(token) ?? [];
    if (token === '>') result.push(...tokens.slice(sourceTokens.length - 1));
    else if (index !== undefined) result.push(wildcards[Number(index) - 1] ?? '*');
    // Any other function can yield several tokens.
    else if (token.startsWith('{{')) return [...result, '>'].join('.');
    else result.push(token);
  }
  return result.join('.');
}
