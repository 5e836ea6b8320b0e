// Finds the assets of accounts. Transactions omit them, but an amount cannot be formatted without its asset.
import { useEffect, useMemo, useState } from 'preact/hooks';
import { getJson, ignoring } from './http.ts';
import { type Account, accountPath } from './ledger.ts';

/** Requests are sent in rounds of this size with a pause between them, which bounds the load of a busy log view. */
const ROUND = { requests: 4, pauseMs: 100, pauseAfterFailureMs: 2000 };
const CACHED_ACCOUNTS_MAX = 10_000;

/** The assets that came with a transaction, by account. */
type Assets = Readonly<Record<string, string>> | undefined;
export type AssetOf = (id: string) => string | undefined;

/** The accounts of a group have the same asset, like those of a leg. Earlier groups are resolved first. */
export function useAssets(partition: number, groups: readonly (readonly string[])[], known: readonly Assets[] = []): AssetOf {
  const assets = useMemo(() => new Map<string, string | undefined>(), [partition]);
  const reads = useMemo(() => new AbortController(), [partition]);
  useEffect(() => () => reads.abort(), [reads]);
  const [round, setRound] = useState({ isRunning: false });
  for (const [id, asset] of known.flatMap((some) => Object.entries(some ?? {}))) assets.set(id, asset);
  const missing = new Set<string>();
  for (const group of groups) {
    const asset = group.map((id) => assets.get(id)).find((found) => found !== undefined);
    const unread = group.find((id) => !assets.has(id));
    if (asset !== undefined) for (const id of group) assets.set(id, asset);
    else if (missing.size < ROUND.requests && unread !== undefined) missing.add(unread);
  }
  useEffect(() => {
    if (round.isRunning || missing.size === 0) return;
    if (assets.size > CACHED_ACCOUNTS_MAX) assets.clear();
    setRound({ isRunning: true });
    // A decline can name an account that does not exist, and a scoped user may not read every account.
    const read = (id: string) =>
      getJson<Account>(accountPath(id, '', { partition }), reads.signal).catch(ignoring('NOT_FOUND', 'FORBIDDEN'));
    const load = async (id: string) => assets.set(id, (await read(id))?.asset);
    void Promise.allSettled([...missing].map(load)).then((results) => {
      setRound({ isRunning: true });
      const hasFailed = results.some(({ status }) => status === 'rejected');
      setTimeout(() => setRound({ isRunning: false }), hasFailed ? ROUND.pauseAfterFailureMs : ROUND.pauseMs);
    });
  });
  return (id) => assets.get(id);
}
