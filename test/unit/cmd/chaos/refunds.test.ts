// The checker's rules for partial refunds, reinstatements and sources. Each case builds a valid run, and the same run
// with one planted anomaly.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkEvidence } from '../../../../cmd/chaos/check/check-run.ts';
import type { Anomaly } from '../../../../cmd/chaos/check/findings.ts';
import type { Transaction } from '../../../../cmd/chaos/check/log-lines.ts';
import { callSchema, type RequestedLeg, type ReverseCall, type WriteCall } from '../../../../cmd/chaos/record/calls.ts';
import { ValidRun } from './valid-run.ts';

type Case = (run: ServiceRun, isPlanted: boolean) => unknown;
type Effects = Partial<Transaction>;

const leg = (from: string, to: string, amount: number) => ({ from, to, amount: String(amount) });
const declined = (reason: string, account?: string, position = 0): Effects => ({ declined: { reason, leg: position, account } });

/** `promo` and `cash` have 100 each. The run starts with a payment of 1000, with a fee of 100. */
class ServiceRun {
  readonly run = new ValidRun(1);
  readonly payment: WriteCall;

  constructor() {
    const unlimited = ['card', 'shop', 'fees', 'escrow'].map((id) => ({ id, min: null }));
    this.run.open([...unlimited, { id: 'promo' }, { id: 'cash', min: -50 }, { id: 'capped', max: 120 }]);
    this.pay(leg('card', 'promo', 100), leg('card', 'cash', 100));
    this.payment = this.pay(leg('card', 'shop', 1000), leg('shop', 'fees', 100));
  }

  get key(): string {
    return `shop:${this.run.last}`;
  }

  pay(...legs: ReturnType<typeof leg>[]): WriteCall {
    return this.run.transfer(legs, this.key);
  }

  reverse(fields: Pick<ReverseCall, 'amount' | 'amounts' | 'reinstate'>, effects: Effects, { key: of } = this.payment): WriteCall {
    return this.run.write({ op: 'reverse', key: this.key, of, ...fields }, effects);
  }

  /** The effects of a refund of the first payment. */
  part(amounts: number[], link?: 'reverses'): Effects {
    return this.run.refund(this.payment, amounts, link);
  }

  /** Requests the first of `shares` as the `amount`. */
  share(shares: number[], original = this.payment): WriteCall {
    return this.reverse({ amount: String(shares[0]) }, this.run.refund(original, shares), original);
  }

  whole({ offset = 0 }: WriteCall, link: 'reverses' | 'reinstates' = 'reverses'): Effects {
    const legs = (this.run.at(offset).legs ?? []).map(({ from, to, amount }) => ({ from: to, to: from, amount }));
    return { ...this.run.post(legs.reverse()), [link]: [{ offset }] };
  }

  reinstate(refund: WriteCall): WriteCall {
    return this.reverse({ reinstate: true }, this.whole(refund, 'reinstates'), refund);
  }

  unrecorded(effects: Effects): void {
    this.run.commit(this.key, effects);
  }

  /** A list is what `promo` and `cash` give to `shop`. */
  draw(legs: RequestedLeg[], result: Effects | [number, number]): void {
    const post = ([promo, cash]: [number, number]): Effects => {
      const parts = [leg('promo', 'shop', promo), leg('cash', 'shop', cash)].filter(({ amount }) => amount !== '0');
      return this.run.post(legs.flatMap((one) => ('sources' in one ? parts : one)));
    };
    this.run.write({ op: 'transfer', key: this.key, legs }, Array.isArray(result) ? post(result) : result);
  }
}

function sourced(amount: number, promo: { atMost?: string; keep?: string } = {}, to = 'shop'): RequestedLeg {
  return { sources: [{ account: 'promo', ...promo }, { account: 'cash' }], to, amount: String(amount) };
}

const CASES: Partial<Record<Anomaly, Record<string, Case>>> = {
  'over-refund': {
    'one cent of a fee, by unrecorded calls': (service, isPlanted) => {
      for (const fee of [60, isPlanted ? 41 : 40]) service.unrecorded(service.part([1, fee]));
    },
    'a whole reversal after a part that is not reinstated': (service, isPlanted) => {
      const refund = service.share([600, 60]);
      if (!isPlanted) service.reinstate(refund);
      service.unrecorded(service.whole(service.payment));
    },
    'more than a reinstatement gave back': (service, isPlanted) => {
      service.share([500, 50]);
      service.reinstate(service.share([100, 10]));
      service.unrecorded(service.part([isPlanted ? 501 : 500, 0]));
    },
  },
  'double-reversal': {
    'two reversals without a reinstatement between them': (service, isPlanted) => {
      const first = service.reverse({}, service.whole(service.payment));
      if (!isPlanted) service.unrecorded(service.whole(first, 'reinstates'));
      service.reverse({}, service.whole(service.payment));
    },
    'two reinstatements of one refund': (service, isPlanted) => {
      const [first, second] = [service.share([100, 10]), service.share([100, 10])];
      for (const refund of [first, isPlanted ? first : second]) service.reinstate(refund);
    },
  },
  'altered-write': {
    'the payer gets one cent less': (service, isPlanted) => service.reverse({ amount: '500' }, service.part([isPlanted ? 499 : 500, 50])),
    'another asset that counts toward the amount': (service, isPlanted) => {
      service.run.open(['issuer', 'points'].map((id) => ({ id, asset: 'POINTS/0', min: null })));
      const payment = service.pay(leg('card', 'shop', 100), leg('issuer', 'points', 100));
      service.reverse({ amount: '10' }, service.run.refund(payment, isPlanted ? [5, 5] : [10, 10]), payment);
    },
    'an ignored amount': (service, isPlanted) => service.reverse({ amount: isPlanted ? '999' : '1000' }, service.whole(service.payment)),
    'other amounts': (service, isPlanted) => service.reverse({ amounts: ['5', '0'] }, service.part([5, isPlanted ? 1 : 0])),
    'less than the rest': (service, isPlanted) => {
      service.share([500, 50]);
      service.reverse({}, isPlanted ? service.part([500, 49]) : service.part([500, 50], 'reverses'));
    },
    'the reinstatement of an equal refund': (service, isPlanted) => {
      const [first, second] = [service.share([100, 10]), service.share([100, 10])];
      service.reverse({ reinstate: true }, service.whole(isPlanted ? second : first, 'reinstates'), first);
    },
    'sources that give one cent more': (service, isPlanted) => service.draw([sourced(120)], [100, isPlanted ? 21 : 20]),
    'sources that pay another account': (service, isPlanted) => service.draw([sourced(120, {}, isPlanted ? 'fees' : 'shop')], [100, 20]),
  },
  'refund-mismatch': {
    'a share that is too small': (service, isPlanted) => service.share([500, isPlanted ? 47 : 48]),
    'a share that is too large': (service, isPlanted) => service.share([500, isPlanted ? 53 : 52]),
    'rounding errors that add up': (service, isPlanted) => (isPlanted ? [0, 0, 0] : [0, 1, 1]).map((fee) => service.share([9, fee])),
    'a share that ignores earlier amounts': (service, isPlanted) => {
      service.reverse({ amounts: ['500', '0'] }, service.part([500, 0]));
      service.share([250, isPlanted ? 47 : 50]);
    },
    'twice the tolerance after an unrecorded refund': (service, isPlanted) => {
      service.unrecorded(service.part([500, 0]));
      service.share([250, isPlanted ? 45 : 46]);
    },
    'a last refund that leaves a cent': (service, isPlanted) => {
      service.share([500, 50]);
      service.reverse({ amount: '500' }, isPlanted ? service.part([500, 49]) : service.part([500, 50], 'reverses'));
    },
    'an intermediary that loses a cent': (service, isPlanted) =>
      service.share(
        [33, isPlanted ? 29 : 30, 3],
        service.pay(leg('card', 'escrow', 100), leg('escrow', 'shop', 90), leg('escrow', 'fees', 10)),
      ),
    'a refund to another account': (service, isPlanted) => {
      const effects = service.run.post([leg('shop', isPlanted ? 'cash' : 'card', 5)]);
      const offset = service.payment.offset ?? 0;
      service.unrecorded({ ...effects, partlyReverses: [{ offset }], refundedLegs: [{ leg: 0, offset, originalLeg: 0 }] });
    },
    'a part that is logged as complete': (service, isPlanted) =>
      service.unrecorded(service.part([5, 0], isPlanted ? 'reverses' : undefined)),
    'a reinstatement that omits a leg': (service, isPlanted) => {
      const { offset = 0 } = service.share([100, 10]);
      const legs = [leg('card', 'shop', 100), leg('shop', 'fees', 10)].slice(0, isPlanted ? 1 : 2);
      service.unrecorded({ ...service.run.post(legs), reinstates: [{ offset }] });
    },
    'a reinstatement that is undone': (service, isPlanted) => {
      const refund = service.share([100, 10]);
      service.reinstate(isPlanted ? service.reinstate(refund) : refund);
    },
    'a reversal of a refund': (service, isPlanted) =>
      service.unrecorded(service.whole(service.share([100, 10]), isPlanted ? 'reverses' : 'reinstates')),
  },
  'wrong-split': {
    'more than atMost': (service, isPlanted) => service.draw([sourced(50, { atMost: '30' })], isPlanted ? [31, 19] : [30, 20]),
    'less than keep': (service, isPlanted) => service.draw([sourced(50, { keep: '70' })], isPlanted ? [31, 19] : [30, 20]),
    'a source that is not used up': (service, isPlanted) => service.draw([sourced(120, { keep: '-9' })], isPlanted ? [99, 21] : [100, 20]),
    'an earlier leg that is ignored': (service, isPlanted) =>
      service.draw([leg('card', 'promo', 5), sourced(120)], isPlanted ? [100, 20] : [105, 15]),
    'a frozen source': (service, isPlanted) => {
      service.unrecorded({ changed: [{ id: 'promo', asset: 'EUR/2', min: '0', status: 'frozen' }] });
      service.draw([sourced(50)], isPlanted ? [50, 0] : [0, 50]);
    },
  },
  'unjustified-decline': {
    'an amount that is left': (service, isPlanted) => {
      service.unrecorded(service.part([600, 60]));
      service.reverse({ amount: isPlanted ? '400' : '401' }, declined('EXCEEDS_ORIGINAL'));
    },
    'amounts that are left': (service, isPlanted) => {
      service.share([600, 60]);
      service.reverse({ amounts: ['0', isPlanted ? '40' : '41'] }, declined('EXCEEDS_ORIGINAL'));
    },
    'EXCEEDS_ORIGINAL when nothing is left': (service, isPlanted) => {
      service.unrecorded(service.whole(service.payment));
      service.reverse({ amount: '1' }, declined(isPlanted ? 'EXCEEDS_ORIGINAL' : 'ALREADY_REVERSED'));
    },
    'ALREADY_REVERSED after a reinstatement': (service, isPlanted) => {
      const reversal = service.reverse({}, service.whole(service.payment));
      if (isPlanted) service.reinstate(reversal);
      service.reverse({}, declined('ALREADY_REVERSED'));
    },
    'ALREADY_REVERSED, unless the log has no links': (service, isPlanted) => {
      service.unrecorded(isPlanted ? service.part([1, 0]) : { ...service.whole(service.payment), reverses: [] });
      service.reverse({}, declined('ALREADY_REVERSED'));
    },
    'a first reinstatement': (service, isPlanted) => {
      const refund = service.share([100, 10]);
      if (!isPlanted) service.reinstate(refund);
      service.reverse({ reinstate: true }, declined('ALREADY_REVERSED'), refund);
    },
    'an unknown refund': (service, reinstate) => service.reverse({ reinstate }, declined('UNKNOWN_TRANSFER'), service.share([100, 10])),
    'an unknown payment': (service, isPlanted) => service.reverse({ reinstate: !isPlanted }, declined('UNKNOWN_TRANSFER')),
    'a refund within the funds': (service, isPlanted) => {
      const payment = service.pay(leg('card', 'promo', 1000));
      service.pay(leg('promo', 'card', 1000));
      service.reverse({ amount: isPlanted ? '99' : '101' }, declined('INSUFFICIENT_FUNDS', 'promo'), payment);
    },
    'sources that suffice': (service, isPlanted) => service.draw([sourced(isPlanted ? 250 : 251)], declined('INSUFFICIENT_FUNDS', 'cash')),
    'a payee of sources within its maximum': (service, isPlanted) =>
      service.draw([sourced(isPlanted ? 120 : 121, {}, 'capped')], declined('LIMIT_EXCEEDED', 'capped')),
    'a leg after sources': (service, isPlanted) =>
      service.draw([sourced(120), leg('cash', 'fees', isPlanted ? 130 : 131)], declined('INSUFFICIENT_FUNDS', 'cash', 1)),
  },
};

for (const [anomaly, cases] of Object.entries(CASES)) {
  for (const [title, build] of Object.entries(cases)) {
    test(`${anomaly}: ${title}`, () => {
      for (const isPlanted of [false, true]) {
        const service = new ServiceRun();
        build(service, isPlanted);
        const { verdict, checks } = checkEvidence(service.run.finish());
        const found = checks.flatMap(({ violations }) => violations.map((violation) => violation.anomaly));
        assert.deepEqual([verdict, found], isPlanted ? ['FAIL', [anomaly]] : ['PASS', []]);
      }
    });
  }
}

test('a leg of a history has either `from` or `sources`', () => {
  const line = { id: '1', client: 'c', start: 1, outcome: 'unknown', op: 'transfer', key: 'k' };
  const legs = [sourced(1), { ...sourced(1), from: 'cash' }, { to: 'shop', amount: '1' }, sourced(1, { atMost: '-1' })];
  assert.deepEqual(
    legs.map((one) => callSchema.safeParse({ ...line, legs: [one] }).error?.issues[0]?.path.join('.')),
    [undefined, 'legs.0.from', 'legs.0.from', 'legs.0.sources.0.atMost'],
  );
});
