// Finds the name that a caller probably meant. The SDK has no dependency that computes an edit distance.

/** Bounds the cost for a name that comes from untrusted input. */
const NAME_LENGTH_MAX = 64;
/** Names that other libraries use, which no edit distance would find. */
const SYNONYMS: ReadonlyMap<string, string> = new Map(
  Object.entries({ ssl: 'tls', valuedate: 'effectiveat', cursor: 'after', from: 'since', to: 'until', orderby: 'by', sortby: 'by' }),
);

/** Ignores case and separators. Returns `undefined` if no name is similar. */
export function nearestName(given: string, names: Iterable<string>): string | undefined {
  const spelling = given.slice(0, NAME_LENGTH_MAX).toLowerCase().replace(/[ _-]/g, '');
  const wanted = SYNONYMS.get(spelling) ?? spelling;
  const similar = [...names].flatMap((name) => {
    const candidate = name.toLowerCase();
    const distance = editDistance(wanted, candidate);
    const isPart = Math.min(wanted.length, candidate.length) > 2 && (candidate.includes(wanted) || wanted.includes(candidate));
    return isPart || distance <= Math.max(2, wanted.length / 3) ? [{ name, distance }] : [];
  });
  return similar.sort((one, other) => one.distance - other.distance)[0]?.name;
}

/** The Levenshtein distance, by the Wagner-Fischer algorithm with two rows. */
function editDistance(from: string, to: string): number {
  let previous = Array.from({ length: to.length + 1 }, (_, at) => at);
  for (let row = 0; row < from.length; row++) {
    const current = [row + 1];
    for (let at = 0; at < to.length; at++) {
      const substitution = (previous[at] ?? 0) + Number(from[row] !== to[at]);
      current.push(Math.min(substitution, (previous[at + 1] ?? 0) + 1, (current[at] ?? 0) + 1));
    }
    previous = current;
  }
  return previous[to.length] ?? 0;
}
