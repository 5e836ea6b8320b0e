// The `--check` of docs/chaos-service.md: every order that load.ts saw confirmed is paid exactly once in the
// ledger, and no other order is paid.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect } from './connect.ts';
import { accountOf } from './payments.ts';

const { CHAOS_DIRECTORY = '.', CHAOS_PREFIX = '' } = process.env;
const customer = accountOf(`${CHAOS_PREFIX.replaceAll('/', '-')}customer`);
const lines = readFileSync(join(CHAOS_DIRECTORY, 'paid-orders.txt'), 'utf8');
const confirmed = new Set(lines.trim().split('\n').map(Number));

/** The offsets of the payments of each order. Order N costs N cents. */
const payments = new Map<number, number[]>([...confirmed].map((order) => [order, []]));
const ledger = await connect();
for await (const { amount, offset } of ledger.accounts().statement(customer)) {
  const order = Number(-amount);
  if (order > 0) payments.set(order, [...(payments.get(order) ?? []), offset]);
}
await ledger.close();

const problems = [...payments].flatMap(([order, offsets]) => {
  if (offsets.length === 0) return [`order ${order} was confirmed, but not paid`];
  if (offsets.length > 1) return [`order ${order} was paid ${offsets.length} times, at offsets ${offsets.join(' and ')}`];
  return confirmed.has(order) ? [] : [`order ${order} was paid, but not confirmed`];
});
console.log(problems.length === 0 ? `${confirmed.size} orders were each paid once` : problems.join('\n'));
process.exitCode = problems.length === 0 ? 0 : 1;
