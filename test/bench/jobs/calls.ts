// The rows of reads and `transact`, which every system runs on the same data, and the checks of their answers.
// Orders are numbered from 0, and the customers pay them to the merchant in turn. The amount identifies an order.
import assert from 'node:assert/strict';
import { Driver } from '../transfers/driver.ts';
import { CUSTOMERS, FUNDS, type Leg, MERCHANT, type PaymentSystem, picker } from '../transfers/workloads.ts';
import { callsJob, type Job, type Jobs, type Sizes } from './job.ts';

const DEPTHS = [1, 64];

/** The methods that find orders return their amounts. */
export interface Reads {
  balance(customer: number): Promise<number>;
  byKey(order: number): Promise<number>;
  byTag(order: number): Promise<number[]>;
  /** Newest first. */
  statement(customer: number, lines: number): Promise<number[]>;
}

export function orderLeg(order: number): Leg {
  return [order % CUSTOMERS, MERCHANT, order + 1];
}

export function orderCount({ orders }: Sizes): number {
  return orders * CUSTOMERS;
}

/** The amounts that a customer has paid, newest first. They lie far apart in the log. */
function amountsOf(customer: number, { orders }: Sizes): number[] {
  return Array.from({ length: orders }, (_, at) => orderLeg((orders - 1 - at) * CUSTOMERS + customer)[2]);
}

export function balanceJob(balance: Reads['balance'], sizes: Sizes, inFlight: number): Job {
  const pick = picker(inFlight);
  const expected = Array.from({ length: CUSTOMERS }, (_, at) => amountsOf(at, sizes).reduce((left, amount) => left - amount, FUNDS));
  const call = async (customer = pick()) => assert.equal(await balance(customer), expected[customer], 'a balance is wrong');
  return callsJob(call, { ...sizes, inFlight });
}

export function readJobs(reads: Reads, sizes: Sizes): Jobs {
  const pickCustomer = picker(0);
  const pickOrder = picker(0, orderCount(sizes));
  const lookup = async (order = pickOrder()) => assert.equal(await reads.byKey(order), orderLeg(order)[2], 'a lookup is wrong');
  const tag = async (order = pickOrder()) => assert.deepEqual(await reads.byTag(order), [orderLeg(order)[2]], 'a search is wrong');
  const page = async (customer = pickCustomer()) =>
    assert.deepEqual(await reads.statement(customer, sizes.orders), amountsOf(customer, sizes), 'a statement is wrong');
  return {
    ...atDepths('balance', (inFlight) => balanceJob(reads.balance, sizes, inFlight)),
    ...atDepths('lookup', (inFlight) => callsJob(lookup, { ...sizes, inFlight })),
    'tag-1': callsJob(tag, { ...sizes, inFlight: 1 }),
    'statement-page-1': callsJob(page, { ...sizes, inFlight: 1 }),
  };
}

/** Each payment of `system` reads two balances, one after the other, and writes both. */
export function transactJobs(system: PaymentSystem, sizes: Sizes): Jobs {
  const driver = new Driver(system);
  const pay = driver.callOf({ workload: 'random pairs', inFlight: 1 }, 0);
  return atDepths('transact', (inFlight) => {
    const job = callsJob(async () => assert.equal(await pay(), 1, 'a call failed'), { ...sizes, inFlight });
    return {
      ...job,
      async round(round) {
        const figures = await job.round(round);
        await driver.checkBalances();
        return figures;
      },
    };
  });
}

function atDepths(name: string, jobOf: (inFlight: number) => Job): Jobs {
  return Object.fromEntries(DEPTHS.map((inFlight) => [`${name}-${inFlight}`, jobOf(inFlight)]));
}
