// Writes a history with every kind of data of cluster format 4, and checks that a cluster has retained all of it.
import assert from 'node:assert/strict';
import { Ledgerline } from '@ledgerline/client';
import { READY_MS, until } from './processes.ts';

const NO_RIGHTS = { keyPrefix: '', debit: [], credit: [], read: [], manage: [], force: [] };
const HOLD = { from: 'limited:wallet', to: 'limited:shop', amount: 5n };
/** Sorted by name. Each needs format 4 for another reason, except that `support` has two. */
export const FORMAT_4_GRANTS = [
  { ...NO_RIGHTS, name: 'auditor', read: ['*'] },
  { ...NO_RIGHTS, name: 'limited', keyPrefix: 'limited:', debit: [HOLD.from], credit: [HOLD.to], holdsMax: 2 },
  { ...NO_RIGHTS, name: 'merchant', keyPrefix: 'shop:', read: [HOLD.to], readTags: ['order', 'référence'] },
  { ...NO_RIGHTS, name: 'stopped', keyPrefix: 'stopped:', holdsMax: 0 },
  { ...NO_RIGHTS, name: 'support', readKeys: ['limited:', 'shop:'] },
];

/** Commits the grants and two holds, around a snapshot. */
export async function writeFormat4History(ledger: Ledgerline): Promise<void> {
  const accounts = ledger.accounts();
  await accounts.open([HOLD.from, HOLD.to].map((id) => ({ id, asset: 'EUR/2', min: null })));
  await accounts.hold({ key: 'limited:1', ...HOLD });
  for (const grant of FORMAT_4_GRANTS.slice(0, -1)) await accounts.grant({ key: `grant:${grant.name}`, ...grant });
  const index = await ledger.snapshots().take();
  const isTaken = async () => (await ledger.snapshots().list()).every(({ snapshots }) => snapshots?.some((one) => one.index === index));
  await until('the snapshot is complete', isTaken);
  for (const grant of FORMAT_4_GRANTS.slice(-1)) await accounts.grant({ key: `grant:${grant.name}`, ...grant });
  await accounts.hold({ key: 'limited:2', ...HOLD });
}

/** Also releases a hold, so call it only once for a cluster. `url` is that of the ledger. */
export async function checkFormat4History(ledger: Ledgerline, url: string): Promise<void> {
  const accounts = ledger.accounts();
  const names = FORMAT_4_GRANTS.map(({ name }) => name);
  assert.deepEqual(
    (await accounts.grants()).filter(({ name }) => names.includes(name)),
    FORMAT_4_GRANTS,
  );
  for (const grant of FORMAT_4_GRANTS) assert.equal((await accounts.grant({ key: `grant:${grant.name}`, ...grant })).duplicate, true);
  await using scoped = await Ledgerline.connect(url, { deadlineMs: READY_MS, onBehalfOf: { name: 'limited', role: 'scoped' } });
  const third = { key: 'limited:3', ...HOLD };
  await assert.rejects(scoped.accounts().hold(third), { code: 'FORBIDDEN', message: /`holdsMax` allows 2 / });
  await accounts.release({ key: 'release', hold: 'limited:1' });
  assert.equal((await scoped.accounts().hold(third)).duplicate, false);
}
