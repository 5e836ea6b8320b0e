// Computes what each of the `sources` of a leg must give, from the replayed balances and the settings in the log, and
// checks the logged split against that.
import type { RequestedLeg, WriteCall } from '../record/calls.ts';
import { type Accounts, exposureOf } from './accounts.ts';
import { areSameLegs, type Leg, netChange, type Transaction } from './log-lines.ts';
import { reportState, type Scope } from './replayed-log.ts';

export class Sources {
  readonly #scope: Scope;
  readonly #accounts: Accounts;

  constructor(scope: Scope, accounts: Accounts) {
    this.#scope = scope;
    this.#accounts = accounts;
  }

  /**
   * The legs that each requested leg would post now, even if they fall short. `undefined` if a source is unknown or has
   * budgets.
   */
  split(requested: readonly RequestedLeg[]): Leg[][] | undefined {
    const posted: Leg[][] = [];
    for (const leg of requested) {
      const parts = 'sources' in leg ? this.#draw(leg, posted.flat()) : [leg];
      if (parts === undefined) return undefined;
      posted.push(parts);
    }
    return posted;
  }

  #draw({ sources, to, amount }: Exclude<RequestedLeg, Leg>, earlier: readonly Leg[]): Leg[] | undefined {
    const parts: Leg[] = [];
    let needed = BigInt(amount);
    for (const { account: from, atMost, keep } of sources) {
      const [account, settings] = [this.#accounts.account(from), this.#accounts.settings(from)];
      if (account === undefined || settings === undefined || settings.budget || settings.budgetGroups) return undefined;
      const available = exposureOf(account).available + netChange(earlier, from);
      const bounds = [settings.min, keep].flatMap((floor) => (typeof floor === 'string' ? available - BigInt(floor) : []));
      const part = [...bounds, BigInt(atMost ?? needed)].reduce((least, bound) => (bound < least ? bound : least), needed);
      if (part <= 0n || settings.status !== 'open') continue;
      parts.push({ from, to, amount: String(part) });
      needed -= part;
    }
    return parts;
  }

  /** Call it before the accounts replay the transaction. */
  check({ offset, legs = [], declined }: Transaction, call: WriteCall | undefined): void {
    if (call?.op !== 'transfer' || declined !== undefined) return;
    const sources = sourcesOf(call.legs);
    const expected = sources.length === 0 ? undefined : this.split(call.legs)?.flat();
    if (expected === undefined || areSameLegs(legs, expected)) return;
    const [posted, due] = [legs, expected].map((list) => list.map(({ from, amount }) => `${amount} from ${from}`).join(', ') || 'nothing');
    const message = `Offset ${offset} takes ${posted}, but should take ${due}.`;
    reportState(this.#scope, sources, { anomaly: 'wrong-split', message, calls: [call], positions: [this.#scope.log.at(offset)] });
  }
}

export function sourcesOf(legs: readonly RequestedLeg[]): string[] {
  return legs.flatMap((leg) => ('sources' in leg ? leg.sources.map(({ account }) => account) : []));
}
