// Properties of the rounding of refunds, on seeded random payments. PROPERTY_SEED selects others.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Random } from '../../../../cmd/shared/random.ts';
import { cumulativeShares, type SharedLeg } from '../../../../consensus/accounts/refund-shares.ts';
import { COUNTER_MAX } from '../../../support/account-books.ts';
import { runsOf } from '../../../support/property-runs.ts';
import { amountsOf, payersPart, sharesOf, sumOf } from '../../../support/refund-model.ts';
import { leg, ModelLeader, reverse, unlimited } from '../ledger/model-leader.ts';

const FIRST_SEED = Number(process.env.PROPERTY_SEED ?? 1) * 1_000_000;
const ACCOUNTS_PER_ASSET = 5;

function upTo(max: bigint, random: Random): bigint {
  return BigInt(`0x${Buffer.from(random.bytes(20)).toString('hex')}`) % (max + 1n);
}

function netOf(account: number, legs: readonly SharedLeg[], amounts = legs.map(({ amount }) => amount)): bigint {
  return sumOf(legs.map(({ from, to }, at) => BigInt(Number(to === account) - Number(from === account)) * (amounts[at] as bigint)));
}

/** Money flows to higher accounts. A leg passes on a part of what its account has received, all of it, or more. */
function somePayment(random: Random): SharedLeg[] {
  const legs: SharedLeg[] = [];
  const max = random.pick([3n, 20n, 10_000n, 2n ** 64n, COUNTER_MAX]);
  for (const [at, asset] of ['EUR/2', 'PTS'].slice(0, random.integer(1, 2)).entries()) {
    const last = (at + 1) * ACCOUNTS_PER_ASSET - 1;
    for (let from = at * ACCOUNTS_PER_ASSET; from < last; from++) {
      for (let count = random.integer(from === 0 ? 1 : 0, 2); count > 0; count--) {
        const net = netOf(from, legs);
        const passed = net > 0n && net <= COUNTER_MAX ? [net, net, net, upTo(net, random), upTo(net, random)] : [];
        const amount = random.pick([legs.length === 0 ? 1n : 0n, 1n + upTo(max - 1n, random), max, ...passed]);
        legs.push({ from, to: random.integer(from + 1, last), asset, amount });
      }
    }
  }
  return legs;
}

test('shares are exact for the payers, proportional for all legs, and never decrease', () => {
  for (let seed = FIRST_SEED; seed < FIRST_SEED + runsOf(1_200); seed++) {
    const random = new Random(seed);
    const legs = somePayment(random);
    const named = legs.map((one) => ({ ...one, from: `${one.from}`, to: `${one.to}` }));
    const paid = payersPart(named, amountsOf(named));
    const some = [0n, upTo(paid - 1n, random), upTo(paid - 1n, random), paid - 1n].flatMap((total) => [total || 1n, total + 1n]);
    let earlier = legs.map(() => 0n);
    for (const total of new Set(some.sort((one, other) => Number(one - other)))) {
      const shares = cumulativeShares(legs, total);
      const what = `seed ${seed}, ${total} of ${paid}`;
      assert.equal(payersPart(named, shares), total, what);
      for (const [at, { from, amount }] of legs.entries()) {
        const share = shares[at] as bigint;
        assert.ok((earlier[at] as bigint) <= share && share <= amount, `${what}: leg ${at} is within its bounds`);
        assert.ok((share * paid - amount * total) ** 2n <= (BigInt(legs.length) * paid) ** 2n, `${what}: leg ${at} is proportional`);
        if (netOf(from, legs) === 0n) assert.equal(netOf(from, legs, shares), 0n, `${what}: account ${from} nets to zero`);
      }
      assert.deepEqual(shares, sharesOf(named, total), what);
      earlier = shares;
    }
    assert.deepEqual(earlier, amountsOf(named), `seed ${seed} returns every remainder`);
  }
});

test('the largest amounts of two assets are refunded exactly from their logged remainders', () => {
  const random = new Random(FIRST_SEED);
  const leader = new ModelLeader();
  const points = unlimited('issuer', 'points').map((open) => ({ ...open, asset: 'PTS' }));
  leader.post('pay', [...unlimited('ann', 'shop'), ...points, leg('ann', 'shop', COUNTER_MAX), leg('issuer', 'points', COUNTER_MAX - 7n)]);
  for (let step = 0; leader.balanceOf('shop') > 0n; step++) {
    const amount = 1n + upTo(leader.balanceOf('shop') - 1n, random);
    assert.equal(leader.post(`r${step}`, [reverse('pay', { amount })]).at(-1), amount);
  }
  assert.equal(leader.balanceOf('points'), 0n);
});

test('the work of dividing a refund does not grow with the number of assets', () => {
  const readsWith = (assets: number): number => {
    let reads = 0;
    const legs = Array.from({ length: 256 }, (_, at) => ({
      from: 2 * at,
      asset: `${at % assets}`,
      amount: 9n,
      get to() {
        reads++;
        return 2 * at + 1;
      },
    }));
    cumulativeShares(legs, 1n);
    return reads;
  };
  assert.equal(readsWith(256), readsWith(1));
});
