// Doctors one thing in a valid run for every anomaly class, and expects that class with its minimal witness.
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { checkEvidence } from '../../../../cmd/chaos/check/check-run.ts';
import { ANOMALIES, type Anomaly } from '../../../../cmd/chaos/check/findings.ts';
import type { Call } from '../../../../cmd/chaos/record/calls.ts';
import { defined } from '../../../../consensus/vocabulary/assert.ts';
import { sized } from '../../../support/property-runs.ts';
import { ADJUST, CAPTURE, changeHold, LATE_CLEARING } from './hold-changes.ts';
import { type CallOf, type Records, ValidRun } from './valid-run.ts';

interface Witness {
  readonly calls: readonly Call[];
  readonly offsets: readonly (number | undefined)[];
  /** Other classes that the same change necessarily causes. */
  readonly also?: readonly Anomaly[];
  /** A change to the collected records. */
  afterwards?(records: Records): void;
}

type Doctor = (run: ValidRun) => Witness;

const witness = (calls: readonly Call[], ...offsets: (number | undefined)[]): Witness => ({ calls, offsets });
const declined = (reason: string) => ({ declined: { reason, leg: 0 } });
const accountOn = (records: Records, node: number, id: string) => defined(records.replicas[node]?.accounts[id], id);

/** Opens `x` with 100, and `y` with a maximum of 1000. */
function fund(run: ValidRun): CallOf<'open'> {
  const open = run.open([{ id: run.id('x') }, { id: run.id('y'), max: 1000 }]);
  run.transfer([run.leg('source', 'x', 100)]);
  return open;
}

/** Commits a capture, whatever the state of the hold. */
function forceCapture(run: ValidRun, { hold, from, to }: CallOf<'hold'>, amount: string): CallOf<'capture'> {
  const effects = { ...run.post([{ from, to, amount }]), holds: [{ id: hold, from, to, state: 'captured', amount: '0' } as const] };
  Object.assign(run.account(from), { debits: 0 });
  return run.write({ op: 'capture', key: run.newKey(), hold }, effects);
}

/** Holds 10 of the 100 in `x`. */
function held(run: ValidRun): CallOf<'hold'> {
  fund(run);
  return run.hold(run.leg('x', 'y', 10));
}

type Effects = NonNullable<CallOf<'transfer'>['effects']>;

/** Commits two transfers whose receipts have effects, and changes the receipt of the second. */
function withReceipt(run: ValidRun, change: (effects: Effects) => Partial<Effects>): Witness {
  const transfer = () => {
    const call = run.transfer([run.leg('source', 'a', 5)]);
    return Object.assign(call, {
      effects: { legs: [run.leg('source', 'a', 5)], balances: { ...run.at(call.offset).balances }, holds: [] },
    });
  };
  transfer();
  const call = transfer();
  Object.assign(call.effects, change(call.effects));
  return witness([call], run.last);
}

function elementsOf(run: ValidRun, name: string): number[] {
  return run.lists.get(run.id(name)) ?? [];
}

/** service-checks.test.ts plants `duplicate-payment`, which needs a setting of the run. */
const DOCTORS: Record<Exclude<Anomaly, 'duplicate-payment'>, Record<string, Doctor>> = {
  'lost-write': {
    'the log ends before it': (run) => witness([run.call({ op: 'submit', key: run.newKey(), offset: run.last + 1 })]),
    'another transaction has its offset': (run) => {
      const lost = run.call({ op: 'submit', key: run.newKey(), offset: run.last + 1 });
      return witness([lost], run.submit().offset);
    },
    'a void has its key': (run) => {
      const call = run.submit();
      run.at(call.offset).type = 'ledgerline.void';
      return witness([call], call.offset);
    },
    'resolve reported it as committed': (run) => witness([run.call({ op: 'resolve', key: run.newKey(), result: 'committed' })]),
    'an opened account does not exist': (run) => witness([run.call({ op: 'open', accounts: [{ id: run.id('x'), asset: 'EUR/2' }] })]),
  },
  'moved-write': {
    'its receipt has another offset': (run) => {
      const call = run.submit();
      return witness([Object.assign(call, { offset: run.last - 1 })], run.last);
    },
  },
  'altered-write': {
    'another amount': (run) =>
      witness([Object.assign(run.transfer([run.leg('source', 'a', 5)]), { legs: [run.leg('source', 'a', 6)] })], run.last),
    'other data': (run) => witness([Object.assign(run.submit(), { data: 'other' })], run.last),
    'JSON data that differs beyond the precision of a double': (run) => {
      const call = run.write({ op: 'submit', key: run.newKey(), data: '9007199254740993' }, { data: 9007199254740992 } as object);
      return witness([call], run.last);
    },
    'another element': (run) => witness([Object.assign(run.append('p'), { steps: [{ append: run.id('p'), value: -1 }] })], run.last),
    'another captured amount': (run) => {
      fund(run);
      return witness([Object.assign(run.endHold(run.hold(run.leg('x', 'y', 50)).hold, 20), { amount: '21' })], run.last);
    },
    'an unknown outcome': (run) => witness([Object.assign(run.submit(), { data: 'other', outcome: 'unknown' })], run.last),
  },
  'wrong-receipt': {
    'another amount': (run) => withReceipt(run, ({ legs }) => ({ legs: legs.map((leg) => ({ ...leg, amount: '6' })) })),
    'a missing balance': (run) => withReceipt(run, () => ({ balances: {} })),
    'a hold that was not placed': (run) =>
      withReceipt(run, ({ legs }) => ({ holds: legs.map((leg) => ({ ...leg, id: 'h', state: 'open' })) })),
  },
  'duplicate-key': {
    'a key that no history has': (run) => witness([], run.commit(`${run.prefix}pay-1`, {}), run.commit(`${run.prefix}pay-1`, {})),
  },
  'conflicting-receipts': {
    'two offsets': (run) => {
      const first = run.submit();
      const second = run.call({ op: 'submit', key: first.key, offset: run.last - 1, duplicate: true });
      return { ...witness([first, second]), also: ['moved-write'] };
    },
    'two outcomes': (run) => {
      const first = run.submit();
      return { ...witness([first, run.call({ op: 'resolve', key: first.key, result: 'void' })]), also: ['voided-write'] };
    },
  },
  'shared-key': {
    'a second order receives the receipt of the first': (run) => {
      const first = Object.assign(run.submit(), { intent: 'order-1' });
      return witness([first, run.call({ op: 'submit', key: first.key, intent: 'order-2', offset: run.last, duplicate: true })], run.last);
    },
  },
  'duplicate-intent': {
    'only a retry under the first key states the intent': (run) => {
      const retry = run.call({ op: 'submit', key: run.submit().key, intent: 'order-1', offset: run.last, duplicate: true });
      return witness([retry, Object.assign(run.submit(), { intent: 'order-1' })], run.last - 1, run.last);
    },
    'a retry under a new key after an unknown outcome': (run) => {
      const first = Object.assign(run.submit(), { intent: 'order-1', outcome: 'unknown', offset: undefined });
      return witness([first, Object.assign(run.submit(), { intent: 'order-1' })], run.last - 1, run.last);
    },
  },
  'double-reversal': {
    'two keys': (run) => {
      fund(run);
      const { key } = run.transfer([run.leg('source', 'x', 5)]);
      const first = run.reverse(key);
      const second = run.write({ op: 'reverse', key: run.newKey(), of: key }, run.post([run.leg('x', 'source', 5)]));
      return witness([first, second], first.offset, second.offset);
    },
  },
  'over-refund': {
    'two parts': (run) => {
      fund(run);
      const payment = run.transfer([run.leg('source', 'x', 5)]);
      const refund = () => run.write({ op: 'reverse', key: run.newKey(), of: payment.key, amount: '3' }, run.refund(payment, [3]));
      return witness([payment, refund(), refund()], run.last - 2, run.last - 1, run.last);
    },
  },
  'refund-mismatch': {
    'the fee is kept': (run) => {
      fund(run);
      const payment = run.transfer([run.leg('source', 'x', 100), run.leg('x', 'y', 10)]);
      const refund = run.write({ op: 'reverse', key: run.newKey(), of: payment.key, amount: '50' }, run.refund(payment, [50, 0]));
      return witness([payment, refund], run.last - 1, run.last);
    },
  },
  'wrong-split': {
    'the first source is skipped': (run) => {
      fund(run);
      const legs = [{ sources: [{ account: run.id('x') }, { account: run.id('source') }], to: run.id('y'), amount: '5' }];
      return witness([run.write({ op: 'transfer', key: run.newKey(), legs }, run.post([run.leg('source', 'y', 5)]))], run.last);
    },
  },
  'refused-write': {
    'its only call': (run) => witness([Object.assign(run.submit(), { outcome: 'refused', offset: undefined })], run.last),
  },
  'declined-write': {
    'its only call': (run) => witness([Object.assign(run.transfer([run.leg('source', 'a', 5)]), { outcome: 'declined' })], run.last),
  },
  'voided-write': {
    'after an unknown outcome': (run) => {
      const { key } = Object.assign(run.submit(), { outcome: 'unknown', offset: undefined });
      return witness([run.call({ op: 'resolve', key, result: 'void' })], run.last);
    },
  },
  'unrequested-write': {
    'a built-in key': (run) => witness([], run.commit(run.newKey(), {})),
    'a retry under a new generated key': (run) => witness([], run.commit({ generated: 'ff' }, { type: 'chaos.log.v1' })),
    'a built-in account': (run) => witness([], run.commit({ generated: 'ff' }, run.post([run.leg('source', 'a', 5)]))),
  },
  'lost-decline': {
    'not in the log': (run) => witness([run.call({ op: 'release', key: run.newKey(), hold: 'h', offset: run.last + 1 }, 'declined')]),
    'another reason': (run) => witness([Object.assign(run.transfer([run.leg('a', 'b', 1e6)]), { reason: 'OVERFLOW' })], run.last),
  },
  'unjustified-decline': {
    'exactly enough funds': (run) => {
      const open = fund(run);
      const call = run.write({ op: 'transfer', key: run.newKey(), legs: [run.leg('x', 'y', 100)] }, declined('INSUFFICIENT_FUNDS'));
      return witness([open, call], run.last - 1, run.last);
    },
    'exactly the maximum': (run) => {
      const open = fund(run);
      const call = run.write({ op: 'transfer', key: run.newKey(), legs: [run.leg('source', 'y', 1000)] }, declined('LIMIT_EXCEEDED'));
      return witness([open, call], run.last - 2, run.last);
    },
    'an open hold': (run) => {
      fund(run);
      const { hold } = run.hold(run.leg('x', 'y', 50));
      return witness([run.write({ op: 'release', key: run.newKey(), hold }, declined('HOLD_CAPTURED'))], run.last - 1, run.last);
    },
    'a first reversal': (run) => {
      const { key } = run.transfer([run.leg('source', 'a', 5)]);
      return witness([run.write({ op: 'reverse', key: run.newKey(), of: key }, declined('ALREADY_REVERSED'))], run.last - 1, run.last);
    },
  },
  'real-time-order': {
    'two writes are swapped': (run) => {
      const [first, second] = [run.submit(), run.submit()];
      const times = { start: first.start, end: first.end };
      Object.assign(first, { start: second.start, end: second.end });
      return witness([Object.assign(second, times), first], first.offset, second.offset);
    },
  },
  'lost-update': {
    'an append drops an element': (run) => {
      const first = run.append('p');
      run.lists.delete(run.id('p'));
      return witness([first, run.append('p')], first.offset, run.last);
    },
  },
  'write-skew': {
    'each misses the append of the other': (run) => {
      const first = run.append('p', ['q']);
      run.lists.delete(run.id('p'));
      return witness([first, run.append('q', ['p'])], first.offset, run.last);
    },
  },
  'aborted-read': {
    'in a read': (run) => {
      const refused = run.call({ op: 'list-append', key: run.newKey(), steps: [{ append: run.id('p'), value: 7 }] }, 'refused');
      run.lists.set(run.id('p'), [7]);
      return witness([refused, run.readLists('p')]);
    },
    'in a transaction': (run) => {
      const refused = run.call({ op: 'list-append', key: run.newKey(), steps: [{ append: run.id('p'), value: 7 }] }, 'refused');
      run.lists.set(run.id('p'), [7]);
      return witness([refused, run.append('q', ['p'])], run.last);
    },
  },
  'dirty-read': {
    'of a later transaction': (run) => {
      const [reader, writer] = [run.append('q', ['p']), run.append('p')];
      reader.steps[1] = { read: run.id('p'), values: elementsOf(run, 'p') };
      return witness([reader, writer], reader.offset, writer.offset);
    },
  },
  'stale-read': {
    'of lists': (run) => {
      const write = run.append('p');
      return witness([write, Object.assign(run.readLists('p'), { lists: { [run.id('p')]: [] } })], write.offset);
    },
    'of balances': (run) => {
      fund(run);
      const write = run.transfer([run.leg('x', 'y', 5)]);
      return witness([write, Object.assign(run.readBalances('x'), { balances: { [run.id('x')]: '100' } })], write.offset);
    },
  },
  'fractured-read': {
    'half of a transfer': (run) => {
      fund(run);
      run.transfer([run.leg('x', 'y', 5)]);
      return witness([Object.assign(run.readBalances('x'), { balances: { [run.id('x')]: '100', [run.id('y')]: '5' } })], run.last);
    },
    'a later append without an earlier one': (run) => {
      const [first, second] = [run.append('p'), run.append('q')];
      run.lists.delete(run.id('p'));
      return witness([run.readLists('p', 'q')], first.offset, second.offset);
    },
    'a balance that never existed': (run) => witness([Object.assign(run.readBalances('a'), { balances: { [run.id('a')]: '123456' } })]),
  },
  'future-read': {
    'of a write that started later': (run) => {
      const [read, write] = [run.readLists('p'), run.append('p')];
      return witness([Object.assign(read, { lists: { [run.id('p')]: elementsOf(run, 'p') } }), write], write.offset);
    },
  },
  'non-monotonic-read': {
    'during a slow write': (run) => {
      const [write, first, second] = [run.append('p'), run.readLists('p'), run.readLists('p')];
      write.end = run.time + 5;
      return witness([first, Object.assign(second, { lists: { [run.id('p')]: [] } })], write.offset);
    },
  },
  'balance-mismatch': {
    'one recorded balance': (run) => {
      fund(run);
      const { offset } = run.transfer([run.leg('x', 'y', 5)]);
      Object.assign(run.at(offset).balances ?? {}, { [run.id('x')]: '96' });
      run.transfer([run.leg('x', 'y', 5)]);
      return witness([], run.last - 2, offset);
    },
  },
  'account-mismatch': {
    'a held amount on one node': (run) => {
      fund(run);
      return { ...witness([], run.last), afterwards: (records) => Object.assign(accountOn(records, 2, run.id('x')), { held: '1' }) };
    },
    'a balance on one node': (run) => {
      fund(run);
      const afterwards = (records: Records) => Object.assign(accountOn(records, 1, run.id('x')), { balance: '101' });
      return { ...witness([], run.last), afterwards, also: ['unbalanced-asset'] };
    },
  },
  'unbalanced-asset': {
    'a leg between two assets': (run) => {
      const open = run.open([
        { id: run.id('x'), min: null },
        { id: run.id('y'), asset: 'USD/2' },
      ]);
      return witness([open], run.transfer([run.leg('x', 'y', 5)]).offset);
    },
  },
  'limit-exceeded': {
    'an overdraft that a later leg repays': (run) => {
      const open = fund(run);
      const legs = [run.leg('x', 'y', 101), run.leg('y', 'x', 101)];
      return witness([open], run.write({ op: 'transfer', key: run.newKey(), legs }, run.post(legs)).offset);
    },
    'a maximum that a hold has used up': (run) => {
      const open = fund(run);
      run.hold(run.leg('source', 'y', 1000));
      const legs = [run.leg('x', 'y', 1)];
      return witness([open], run.write({ op: 'transfer', key: run.newKey(), legs }, run.post(legs)).offset);
    },
    'a hold beyond the funds': (run) => {
      const open = fund(run);
      run.account(run.id('x')).min = -1;
      run.hold(run.leg('x', 'y', 101));
      run.account(run.id('x')).min = 0;
      return witness([open], run.last);
    },
    'an unforced leg after a forced one': (run) => {
      const open = fund(run);
      const legs = [run.leg('x', 'y', 101), run.leg('x', 'y', 1)];
      return witness(
        [open],
        run.write({ op: 'transfer', key: `${run.prefix}order-1`, legs }, { ...run.post(legs), forcedLegs: [0] }).offset,
      );
    },
    'an increase of a hold beyond the funds': (run) => {
      const open = fund(run);
      return witness([open], changeHold(run, run.hold(run.leg('x', 'y', 10)), { type: ADJUST, state: 'open', amount: 101 }).offset);
    },
    'a checked excess beyond the funds': (run) => {
      const open = fund(run);
      return witness([open], changeHold(run, run.hold(run.leg('x', 'y', 10)), { type: CAPTURE, state: 'captured', posts: 101 }).offset);
    },
    'a limit that only the replicas report': (run) => {
      run.calls.splice(run.calls.indexOf(fund(run)), 1);
      const legs = [run.leg('x', 'y', 101)];
      return witness([], run.write({ op: 'transfer', key: run.newKey(), legs }, run.post(legs)).offset);
    },
  },
  'double-capture': {
    'under two keys': (run) => {
      fund(run);
      const hold = run.hold(run.leg('x', 'y', 10));
      const first = run.endHold(hold.hold, 10);
      return witness([forceCapture(run, hold, '10')], first.offset, run.last);
    },
    'a second late clearing': (run) => {
      const hold = held(run);
      run.endHold(hold.hold);
      const first = changeHold(run, hold, LATE_CLEARING);
      return witness([changeHold(run, hold, LATE_CLEARING)], first.offset, run.last);
    },
    'a forced capture of a captured hold': (run) => {
      const hold = held(run);
      const end = run.endHold(hold.hold, 10);
      return witness([changeHold(run, hold, { ...LATE_CLEARING, state: 'captured' })], end.offset, run.last);
    },
  },
  'over-capture': {
    'by one': (run) => {
      fund(run);
      const hold = run.hold(run.leg('x', 'y', 10));
      return witness([forceCapture(run, hold, '11')], hold.offset, run.last);
    },
  },
  'hold-mismatch': {
    'a capture posts less than it takes': (run) => {
      fund(run);
      const hold = run.hold(run.leg('x', 'y', 10));
      return witness([forceCapture(run, hold, '9')], hold.offset, run.last);
    },
    'a late clearing that is not forced': (run) => {
      const hold = held(run);
      const end = run.endHold(hold.hold);
      return witness([changeHold(run, hold, { ...LATE_CLEARING, posts: 5, isForced: false })], end.offset, run.last);
    },
    'a partial capture that posts nothing': (run) => {
      const hold = held(run);
      return witness([changeHold(run, hold, { type: CAPTURE, state: 'open', amount: 5 })], hold.offset, run.last);
    },
  },
  'tail-gap': {
    'within a call': (run) => {
      const call = run.tail(3);
      return witness([call], call.received.splice(1, 1)[0]?.offset);
    },
    'between two calls': (run) => {
      const first = run.tail(3);
      const second = run.call({ op: 'tail', reader: first.reader, from: first.from, received: first.received.splice(1).slice(1) });
      return witness([first, second], first.from + 1);
    },
  },
  'tail-repeat': {
    'after a reconnect': (run) => {
      const first = run.tail(3);
      return witness([first, run.call({ op: 'tail', reader: first.reader, from: first.from, received: first.received.slice(2) })]);
    },
  },
  'tail-reorder': {
    'two neighbours': (run) => {
      const call = run.tail(2);
      call.received.reverse();
      return witness([call]);
    },
  },
  'tail-mismatch': {
    'another key': (run) => witness([Object.assign(run.tail(1), { received: [{ offset: run.last, key: run.newKey() }] })], run.last),
    'beyond the end of the log': (run) =>
      witness([run.call({ op: 'tail', reader: 'r', from: run.last + 1, received: [{ offset: run.last + 1 }] })]),
  },
  'log-gap': {
    'on one node': (run) => ({ ...witness([], run.from + 1, run.from + 3), afterwards: ({ logs }) => logs.get('n1')?.splice(2, 1) }),
  },
  'divergent-log': {
    'one node has other data': (run) => {
      const { offset } = run.submit();
      const line = JSON.stringify({ ...run.at(offset), dataBase64: '' });
      return { ...witness([], offset, offset), afterwards: ({ logs }) => logs.get('n1')?.splice(-1, 1, line) };
    },
  },
  'divergent-digest': {
    'on one node': () => ({ ...witness([]), afterwards: ({ replicas }) => Object.assign(replicas[2] ?? {}, { digest: 'd2' }) }),
  },
  'stalled-reader': {
    'a tail': (run) => witness(run.stallReader(21)),
    'an event stream': (run) => witness(run.stallReader(41, { reader: 'event-stream' })),
  },
  'unavailable-reads': {
    'beside a hung disk': (run) =>
      witness(run.sickLeader('hung-disk', 7, () => run.call({ op: 'read-balances' }, 'refused')).toSpliced(1, 5)),
  },
  'slow-leader': {
    'after a minute': (run) =>
      witness(run.sickLeader('slow-disk', 61, (write) => Object.assign(write, { start: write.start - 300 })).slice(-1)),
  },
  unavailable: {
    'between two writes': (run) => {
      const before = run.submit();
      run.time += 5000;
      return witness([before, run.submit()]);
    },
    'although retries of an earlier write are answered': (run) => {
      run.hasReaders = true;
      const before = run.submit();
      run.time += 2500;
      run.call({ op: 'submit', key: before.key, offset: before.offset, duplicate: true });
      run.time += 2500;
      return witness([before, run.submit()]);
    },
    'until the end of the load': (run) => {
      const before = run.submit();
      run.time += 5000;
      return witness([before]);
    },
    'after the quorum is back': (run) => {
      const before = run.submit();
      run.fault({ removesQuorum: true, end: run.time + 3000 });
      run.time += 8100;
      return witness([before, run.submit()]);
    },
  },
};

for (const [anomaly, doctors] of Object.entries(DOCTORS)) {
  describe(anomaly, () => {
    for (const [title, doctor] of Object.entries(doctors)) {
      it(title, () => {
        for (const prefix of sized({ quick: ['run-1/'], full: ['', 'run-1/'] })) {
          const run = new ValidRun(1, prefix).generate(80);
          const { calls, offsets, also = [], afterwards } = doctor(run);
          const records = run.finish();
          afterwards?.(records);
          const { verdict, checks, summary } = checkEvidence(records);
          const found = checks.flatMap(({ violations }) => violations);
          assert.deepEqual(found.map((violation) => violation.anomaly).sort(), [anomaly, ...also].sort());
          const violation = found.find((one) => one.anomaly === anomaly);
          assert.deepEqual(violation?.calls, calls);
          assert.deepEqual(
            violation?.transactions.map(({ transaction }) => (transaction as { offset: number }).offset),
            offsets,
          );
          const [check, meaning] = ANOMALIES[anomaly as Anomaly];
          assert.equal(checks.find(({ name }) => name === check)?.status, 'failed');
          assert.equal(verdict, 'FAIL');
          assert.ok(summary.includes(meaning), summary);
        }
      });
    }
  });
}

const VALID: Record<string, (run: ValidRun, hold: CallOf<'hold'>) => unknown> = {
  'a forced leg beyond both limits': (run) =>
    run.write({ op: 'submit', key: run.newKey() }, { ...run.post([run.leg('x', 'y', 2000)]), forcedLegs: [0] }),
  'an increase of a hold': (run, hold) => changeHold(run, hold, { type: ADJUST, state: 'open', amount: 100 }),
  'a decrease of a hold, with a custom type': (run, hold) => changeHold(run, hold, { type: 'reversal.v1', state: 'open', amount: 1 }),
  'a checked excess': (run, hold) => changeHold(run, hold, { type: CAPTURE, state: 'captured', posts: 100 }),
  'a forced excess beyond both limits': (run, hold) => changeHold(run, hold, { ...LATE_CLEARING, state: 'captured' }),
  'a late clearing, and HOLD_CAPTURED after it': (run, hold) => {
    run.endHold(hold.hold);
    changeHold(run, hold, LATE_CLEARING);
    run.write({ op: 'capture', key: run.newKey(), hold: hold.hold }, declined('HOLD_CAPTURED'));
  },
};

for (const [title, add] of Object.entries(VALID)) {
  it(`no anomaly: ${title}`, () => {
    const run = new ValidRun(1);
    add(run, held(run));
    const { verdict, summary } = checkEvidence(run.finish());
    assert.equal(verdict, 'PASS', summary);
  });
}

it('only the receipt of a scoped caller may omit a balance, and none may state a wrong one', () => {
  const verdictOf = (caller: string, balancesOf: (run: ValidRun) => Record<string, string>) => {
    const run = new ValidRun(1);
    withReceipt(run, () => ({ balances: balancesOf(run) }));
    Object.assign(run.at(run.last), { caller });
    const records = run.finish();
    const application = { directory: '.', instances: 1, grants: [{ name: 'shop', keyPrefix: 'shop:' }] };
    return checkEvidence({ ...records, run: { ...records.run, application } }).verdict;
  };
  assert.deepEqual(
    [verdictOf('shop', () => ({})), verdictOf('operator', () => ({})), verdictOf('shop', (run) => ({ [run.id('a')]: '-1' }))],
    ['PASS', 'FAIL', 'FAIL'],
  );
});
