// Reads the statement of an account, and derives its balance over time with a bounded number of requests.
import { getJson, ignoring, type Parameters, problemOf } from '../api/http.ts';
import { accountPath, type List, type StatementLine } from '../api/ledger.ts';

/** A statement of up to this many lines is charted exactly. */
const EXACT_LINES_MAX = 500;
/** A longer statement is sampled at this many intervals, with one request each. */
const SAMPLES = 32;

export interface Period {
  readonly id: string;
  readonly partition: number;
  /** `effectiveAt` for the order by value date. */
  readonly by: string | undefined;
  readonly since: string | undefined;
  readonly until: string | undefined;
}

export interface StatementPage extends List<StatementLine> {
  /** Set if the period starts before the retained log: the first offset that was read. */
  readonly retainedFrom?: number;
}

export interface History {
  /** Oldest first. */
  readonly points: readonly Pick<StatementLine, 'timestamp' | 'balance'>[];
  readonly isSampled: boolean;
}

export async function readStatement({ id, ...period }: Period, parameters: Parameters, signal: AbortSignal): Promise<StatementPage> {
  const read = (start: Parameters) =>
    getJson<List<StatementLine>>(accountPath(id, '/statement', { ...period, ...parameters, ...start }), signal);
  try {
    return await read({});
  } catch (error) {
    const { code, offset } = problemOf(error);
    if (code !== 'COMPACTED' || offset === undefined || period.by !== undefined) throw error;
    return { ...(await read({ since: offset })), retainedFrom: offset };
  }
}

/** During an upgrade, a node of an earlier release cannot add the data of the lines. */
export async function readDescribed(
  period: Period,
  parameters: Parameters,
  signal: AbortSignal,
): Promise<StatementPage & { readonly withData?: true }> {
  const described = await readStatement(period, { ...parameters, withData: true }, signal).catch(ignoring('VERSION_SKEW'));
  return described === undefined ? readStatement(period, parameters, signal) : { ...described, withData: true };
}

export async function readHistory(period: Period, signal: AbortSignal): Promise<History> {
  const newest = await readStatement(period, { newestFirst: true, limit: EXACT_LINES_MAX }, signal);
  const pointOf = ({ timestamp, effectiveAt, balance }: StatementLine) => ({
    timestamp: period.by === undefined ? timestamp : effectiveAt,
    balance,
  });
  const exact = newest.items.map(pointOf).reverse();
  const last = exact.at(-1);
  if (newest.next === null || last === undefined) return { points: exact, isSampled: false };
  const [first = last] = (await readStatement(period, { limit: 1 }, signal)).items.map(pointOf);
  const points: History['points'][number][] = [first];
  // One request at a time, so that the other parts of the page are not delayed.
  for (let sample = 1; sample < SAMPLES; sample++) {
    const timestamp = Math.round(first.timestamp + ((last.timestamp - first.timestamp) * sample) / SAMPLES);
    const bound = period.by === undefined ? { asOf: new Date(timestamp).toJSON() } : { effectiveBefore: new Date(timestamp + 1).toJSON() };
    const path = accountPath(period.id, '', { partition: period.partition, ...bound });
    points.push({ timestamp, balance: (await getJson<{ balance: string }>(path, signal)).balance });
  }
  return { points: [...points, last], isSampled: true };
}
