// Adds changes of a hold to a run, which its history records as `submit`: adjustments, excess and late clearings.
import type { CallOf, ValidRun } from './valid-run.ts';

type HoldChange = { type: string; state: 'open' | 'captured' | 'released'; amount?: number; posts?: number; isForced?: boolean };
export const [ADJUST, CAPTURE] = ['ledgerline.account.adjust', 'ledgerline.account.capture'];
export const LATE_CLEARING = { type: CAPTURE, state: 'released', posts: 2000, isForced: true } as const;

/** Commits a change of a hold, which the history records as `submit`. `amount` is that of its entry in `holds`. */
export function changeHold(run: ValidRun, { hold, from, to }: CallOf<'hold'>, change: HoldChange): CallOf<'submit'> {
  const { type, state, amount = 0, posts, isForced } = change;
  run.account(from).debits = state === 'open' ? amount : 0;
  const effects = run.post(posts === undefined ? [] : [{ from, to, amount: `${posts}` }], [from, to]);
  const holds = [{ id: hold, from, to, state, amount: `${amount}` }];
  return run.write({ op: 'submit', key: run.newKey() }, { ...effects, type, holds, ...(isForced && { forcedLegs: [0] }) });
}
