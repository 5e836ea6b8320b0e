// The invariants of budgets in random histories: a leader agrees with the naive model through daylight saving time,
// clock corrections, changes of leadership, missing zones and the pause, and other nodes store the same counts.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Random } from '../../../../cmd/shared/random.ts';
import { Ledger } from '../../../../consensus/ledger/ledger.ts';
import { encodeTables, TablesReader } from '../../../../consensus/ledger/tables.ts';
import { differenceOf } from '../../../simulation/account-tables.ts';
import { brokenBudget, brokenInvariant } from '../../../support/account-invariants.ts';
import { firstDateOf } from '../../../support/budget-model.ts';
import { BUDGET_CASES, BUDGET_ZONES, BudgetOperations, budgetCasesOf } from '../../../support/budget-operations.ts';
import { runsOf } from '../../../support/property-runs.ts';
import { envelopeOf, LIMITS, ModelLeader } from './model-leader.ts';

const STEPS = 500;
const FIRST_SEED = Number(process.env.PROPERTY_SEED ?? 1) * 10_000;
const QUARTER_HOUR_MS = 900_000;
const DAY_MS = 86_400_000;
/** Shortly before the clock changes of the zones, a leap day, and the end of a year. */
const STARTS = ['2024-03-08', '2024-04-05', '2024-09-06', '2024-10-04', '2024-11-01', '2024-02-27', '2024-12-29'].map(Date.parse);
const CLOCK_CASES = ['failover at midnight', 'clock ahead', 'lacked zone', 'paused above the amount'] as const;
const FOLLOWER = { limits: LIMITS, zones: () => assert.fail('a follower consults a zone') };

/** The first instant of the next date in the zone. */
function nextMidnight(zone: string, now: number): number {
  const dateAt = (timestamp: number) => firstDateOf('day', zone, { timestamp });
  let time = now - (now % QUARTER_HOUR_MS);
  while (dateAt(time) <= dateAt(now)) time += QUARTER_HOUR_MS;
  return time;
}

function recordsOf(ledger: Ledger): Uint8Array[] {
  const tables = ledger.dumpTables();
  const records = Array.from(encodeTables(tables), (record) => record.slice());
  tables.release();
  return records;
}

function restarted(ledger: Ledger): Ledger {
  const reader = new TablesReader(LIMITS);
  for (const record of recordsOf(ledger)) reader.add(record);
  return Ledger.restored({ ...FOLLOWER, namedKeysIndexedThrough: ledger.appliedOffset, tables: reader.finish() });
}

class History {
  readonly leader = new ModelLeader();
  readonly #random: Random;
  readonly #seen: Set<string>;
  readonly #requests: BudgetOperations;
  #follower = new Ledger({ ...FOLLOWER, namedKeysIndexedThrough: 0 });
  /** The true time. Timestamps never decrease, so they stand still after the cluster's clock has run ahead. */
  #clock: number;

  constructor(random: Random, seen: Set<string>) {
    const { leader } = this;
    this.#random = random;
    this.#seen = seen;
    this.#clock = random.pick(STARTS);
    leader.now = this.#clock;
    leader.post('vault', [{ kind: 'open', id: 'vault', asset: 'XAU' }]);
    const options = { books: () => leader.model.books, now: () => leader.now, expiriesMs: [1, 50, DAY_MS], zones: BUDGET_ZONES };
    this.#requests = new BudgetOperations(random.fork('requests'), options);
  }

  step(key: string): void {
    const [random, { leader }] = [this.#random, this];
    this.#moveClock();
    if (!leader.isPaused) this.#check(() => leader.expire());
    const { operations } = this.#requests.next(key);
    // The leader of this test cannot read the hold of a late clearing from its log.
    const isEnded = (id: string) => leader.model.books.holds.get(id)?.state !== 'open';
    const clearsLate = operations.some((one) => one.kind === 'capture' && one.excess === 'forced' && isEnded(one.hold));
    if (!clearsLate) this.#check(() => leader.submit(key, operations));
    if (random.chance(0.1) && leader.model.versions.at(-1)?.offset === leader.ledger.lastOffset) this.#retry(key, operations);
    if (random.chance(0.3)) leader.advance(random.pick(['applied', 'flushed']), random.integer(0, leader.ledger.pendingCount));
    if (random.chance(0.02)) this.#changeLeader();
    this.#compareNodes();
  }

  #moveClock(): void {
    const [random, { leader }] = [this.#random, this];
    const choice = random.integer(1, 200);
    if (choice <= 10) this.#clock = nextMidnight(random.pick(BUDGET_ZONES), this.#clock) - random.pick([0, 1, 2]);
    else if (choice <= 12) this.#clock += random.integer(1, 9) * DAY_MS;
    else this.#clock += random.pick([0, 0, 1, 20]);
    if (choice <= 3) {
      this.#changeLeader();
      this.#seen.add('failover at midnight');
    }
    leader.now = Math.max(leader.now, this.#clock + (choice === 200 ? 2 * DAY_MS : 0));
    if (leader.now > this.#clock + DAY_MS) this.#seen.add('clock ahead');
  }

  /** The new leader has the time of the last committed entry, which may be before that of a lost one. */
  #changeLeader(): void {
    const [random, { leader }] = [this.#random, this];
    leader.loseLeadership(random.integer(0, leader.ledger.pendingCount));
    leader.now = Math.max(this.#clock, leader.model.versions.at(-1)?.timestamp ?? 0);
    leader.lackedZones = random.chance(0.2) ? random.shuffle(BUDGET_ZONES.slice(1)).slice(0, 2) : [];
    leader.isPaused = random.chance(0.1);
    if (leader.lackedZones.length > 0) this.#seen.add('lacked zone');
  }

  #check(act: () => void): void {
    const { model, isPaused } = this.leader;
    const from = model.versions.length;
    act();
    for (const version of model.versions.slice(from)) {
      const before = model.booksAt(version.offset - 1);
      assert.equal(brokenInvariant(before, version.books, version.operations) ?? brokenBudget(before, version, { isPaused }), undefined);
      if (brokenBudget(before, version) !== undefined) this.#seen.add('paused above the amount');
      for (const what of budgetCasesOf(before, version)) this.#seen.add(what);
    }
  }

  #retry(key: string, operations: Parameters<typeof envelopeOf>[1]): void {
    const { ledger, now } = this.leader;
    const envelope = envelopeOf(key, operations);
    if (ledger.isPending(envelope.key.id)) assert.equal(ledger.admit(envelope, undefined, now).kind, 'waits');
  }

  #compareNodes(): void {
    const { ledger, model, batches } = this.leader;
    if (batches.length === 0) return;
    for (const batch of batches.splice(0)) this.#follower.apply(batch);
    if (this.#random.chance(0.1)) this.#follower = restarted(this.#follower);
    assert.equal(differenceOf(ledger.accounts, model, ledger.appliedOffset), undefined);
    assert.deepEqual(recordsOf(this.#follower), recordsOf(ledger), 'the follower has the snapshot of the leader');
  }
}

test('budgets behave as the model, and every node stores the same counts', () => {
  const seen = new Set<string>();
  for (let seed = FIRST_SEED; seed < FIRST_SEED + runsOf(30, { quick: 8 }); seed++) {
    const history = new History(new Random(seed), seen);
    try {
      for (let step = 0; step < STEPS; step++) history.step(`key-${step}`);
    } catch (cause) {
      throw new Error(`seed ${seed} fails: ${cause}`, { cause });
    }
  }
  assert.deepEqual(
    [...BUDGET_CASES, ...CLOCK_CASES].filter((what) => !seen.has(what)),
    [],
  );
});
