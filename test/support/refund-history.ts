// Commits a seeded history of payments, refunds and reinstatements, alone and combined. Few accounts and small amounts
// make equal legs common.
import { type AccountTransaction, type Ledgerline, LedgerlineError } from '@ledgerline/client';
import { Random } from '../../cmd/shared/random.ts';

const IDS = ['a', 'b', 'c'];

/** The keys start with `SEED:`. Those of the payments continue with `pay`. */
export async function commitRefunds(ledger: Ledgerline, { seed, steps }: { readonly seed: number; readonly steps: number }): Promise<void> {
  const [random, accounts] = [new Random(seed), ledger.accounts()];
  await accounts.open(IDS.map((id) => ({ id, asset: 'EUR/2', min: null })));
  const leg = (amounts: readonly bigint[]) => {
    const [from = '', to = ''] = random.pick(['ab', 'ab', 'ab', 'bc', 'ba']);
    return { from, to, amount: random.pick(amounts) };
  };
  const payments = [0, 1, 2].map((more) => ({
    key: `${seed}:pay${more}`,
    legs: random.shuffle([leg([4n]), ...Array.from({ length: 2 * more }, () => leg([0n, 4n, 9n]))]),
  }));
  await accounts.transferMany(payments);
  const committed: string[] = [];
  for (let step = 0; step < steps; step++) {
    const key = `${seed}:step${step}`;
    const transaction = ledger.begin({ key, type: 'shop.step' });
    for (let count = random.pick([1, 1, 2, 3]); count > 0; count--) {
      const { key: of, legs } = random.pick(payments);
      const earlier = committed.length === 0 ? of : random.pick(committed.slice(-4));
      const amounts = legs.map(({ amount }) => (amount === 0n ? 0n : random.pick([0n, 1n, 2n])));
      const undo = { of: earlier, reinstate: true };
      const listed = amounts.some((amount) => amount > 0n) ? [{ of, amounts }] : [];
      if (random.chance(0.2)) transaction.transfer(leg([1n, 4n]));
      transaction.reverse(random.pick([{ of }, { of, amount: 1n }, ...listed, undo, undo, { of: earlier }]));
    }
    try {
      await transaction.commit();
      committed.push(key);
    } catch (error) {
      if (!LedgerlineError.is(error) || !['DECLINED', 'INVALID'].includes(error.code)) throw error;
    }
  }
}

export async function postedTransactions(ledger: Ledgerline): Promise<AccountTransaction[]> {
  const found = [];
  for await (const transaction of ledger.accounts().transactions()) if (transaction.legs.length > 0) found.push(transaction);
  return found;
}
