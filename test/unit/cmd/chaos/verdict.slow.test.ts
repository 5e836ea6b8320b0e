// Valid runs pass, missing evidence is inconclusive and never a failure, and no file content crashes the checker.
import assert from 'node:assert/strict';
import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, describe, it } from 'node:test';
import { writeGaps } from '../../../../cmd/chaos/check/availability.ts';
import { checkEvidence, checkRun } from '../../../../cmd/chaos/check/check-run.ts';
import { CLOCK_TOLERANCE_MS } from '../../../../cmd/chaos/check/real-time.ts';
import type { Call } from '../../../../cmd/chaos/record/calls.ts';
import { readHistory } from '../../../../cmd/chaos/record/read-run.ts';
import type { RunResult } from '../../../../cmd/chaos/record/result.ts';
import { Random } from '../../../../cmd/shared/random.ts';
import { type Records, START, ValidRun, writeRecords } from './valid-run.ts';

const root = mkdtempSync(join(tmpdir(), 'ledgerline-checker-'));
after(() => rmSync(root, { recursive: true, force: true }));

/** The checks that failed or are inconclusive. */
function complaints({ checks }: RunResult): string[] {
  return checks.filter(({ status }) => status === 'failed' || status === 'inconclusive').map((check) => `${check.name} ${check.status}`);
}

function complaintsAbout(run: ValidRun): string[] {
  return complaints(checkEvidence(run.finish()));
}

/** Moves calls from `history.ndjson` to a new history of a service. */
function asService(run: ValidRun, ...calls: Call[]): void {
  run.calls = run.calls.filter((call) => !calls.includes(call));
  run.serviceCalls.push(calls);
}

describe('a valid run', () => {
  it('passes every check, on its own cluster and on a shared one', () => {
    for (let seed = 0; seed < 40; seed++) {
      const run = new ValidRun(seed, seed % 2 === 0 ? '' : 'run-1/').generate(300);
      run.fault({});
      const { verdict, checks } = checkEvidence(run.finish());
      assert.deepEqual([verdict, checks.filter(({ status }) => status !== 'passed')], ['PASS', []], `seed ${seed}`);
    }
  });

  it('is counted and summarized', () => {
    const run = new ValidRun(1);
    run.call({ op: 'submit', key: run.submit().key, offset: run.last, duplicate: true });
    run.transfer([run.leg('a', 'b', 501)]);
    run.call({ op: 'submit', key: run.newKey() }, 'refused');
    run.resolveAsVoid(run.call({ op: 'submit', key: run.newKey() }, 'unknown').key);
    run.fault({});
    const { counts, summary } = checkEvidence(run.finish());
    assert.deepEqual(counts, { calls: 10, acknowledged: 4, declined: 1, refused: 1, unknown: 1, unresolved: 0, faults: 1 });
    assert.match(
      summary,
      /^Every tested guarantee held across 4 acknowledged writes and 1 injected fault: .* was 0\.049 s\. Omitted checks: tails, progress\.$/,
    );
  });

  it('is not unavailable while overlapping faults remove the quorum', () => {
    const run = new ValidRun(1);
    const start = run.time + 1;
    run.fault({ removesQuorum: true, start: start + 1000, end: start + 7000 });
    run.fault({ removesQuorum: true, start: start + 2000, end: start + 9000 });
    run.time += 9990;
    run.submit();
    const records = run.finish();
    assert.deepEqual(
      writeGaps(records.calls, records.events, 1000).map((gap) => [gap.start, gap.end, gap.unavailableMs]),
      [[start, start + 10_000, 2000]],
    );
    assert.equal(checkEvidence(records).verdict, 'PASS');
  });
});

describe("a user's service", () => {
  it('need not record its transactions, and may lower a limit below the balance', () => {
    const run = new ValidRun(1);
    run.open([{ id: 'shop', min: -100 }, { id: 'user' }]);
    run.calls.pop();
    run.commit('pay-1', run.post([{ from: 'shop', to: 'user', amount: '100' }]));
    run.account('shop').min = 0;
    assert.deepEqual(complaintsAbout(run), ['limits failed']);
    run.commit('update-1', { ...run.post([], ['shop']), type: 'ledgerline.account.update' });
    assert.deepEqual(complaintsAbout(run), []);
  });

  it('may repeat an intent under a new key after a decline or a void', () => {
    const run = new ValidRun(1);
    const unknown = run.call({ op: 'submit', key: run.newKey() }, 'unknown');
    run.resolveAsVoid(unknown.key);
    for (const call of [unknown, run.transfer([run.leg('a', 'b', 501)]), run.transfer([run.leg('a', 'b', 1)])]) call.intent = 'order-1';
    assert.deepEqual(complaintsAbout(run), []);
  });

  it('may repeat an intent under a new key after a transact that refused it', () => {
    const run = new ValidRun(1);
    run.write({ op: 'submit', key: run.newKey(), intent: 'order-1' }, { type: 'transact.answer' });
    run.submit().intent = 'order-1';
    assert.deepEqual(complaintsAbout(run), []);
  });

  it('has a clock tolerance against other files and clients, but not within one client', () => {
    const staleAfter = (ms: number, { isSameFile, client = 'client' }: { isSameFile: boolean; client?: string }): string[] => {
      const run = new ValidRun(1);
      const write = run.append('p');
      const start = (write.end ?? 0) + ms;
      const read = Object.assign(run.readLists('p'), { client, start, end: start, lists: { [run.id('p')]: [] } });
      asService(run, read, ...(isSameFile ? [write] : []));
      return complaintsAbout(run);
    };
    assert.deepEqual(staleAfter(CLOCK_TOLERANCE_MS, { isSameFile: false }), []);
    assert.deepEqual(staleAfter(CLOCK_TOLERANCE_MS + 1, { isSameFile: false }), ['serializability failed']);
    assert.deepEqual(staleAfter(1, { isSameFile: true, client: 'another process' }), []);
    assert.deepEqual(staleAfter(0, { isSameFile: true }), []);
    assert.deepEqual(staleAfter(1, { isSameFile: true }), ['serializability failed']);
  });

  it('cannot fail a run through a transaction outside the prefix', () => {
    const run = new ValidRun(1, 'run-1/');
    run.open([{ id: 'run-1/shop' }]);
    run.log.push({ offset: run.last + 1, sha256: 'ab' });
    run.account('run-1/shop').balance = 5;
    asService(run, run.call({ op: 'submit', key: 'outside', offset: run.last }));
    assert.deepEqual(complaintsAbout(run), ['durability inconclusive', 'conservation inconclusive']);
  });

  it('cannot pass a run with a lost write outside the prefix', () => {
    const run = new ValidRun(1, 'run-1/');
    asService(run, run.call({ op: 'submit', key: 'outside', offset: run.last + 1 }));
    assert.match(checkEvidence(run.finish()).summary, /does not prove .* CHAOS_PREFIX/);
  });

  it('adds its checks to the verdict, merged by name', () => {
    const run = new ValidRun(1);
    for (const passed of [true, false, false])
      run.events.push({ kind: 'check', time: START, name: 'own', title: 'Paid once', passed, detail: 'x' });
    const { verdict, summary, checks } = checkEvidence(run.finish());
    assert.deepEqual(
      checks.slice(-3).map(({ name, status, violationCount }) => [name, status, violationCount]),
      [
        ['node-exits', 'passed', 0],
        ['recovery', 'passed', 0],
        ['own', 'failed', 2],
      ],
    );
    assert.equal(verdict, 'FAIL');
    assert.match(summary, /the check "Paid once" failed/);
  });
});

describe('a run with two partitions', () => {
  /** A service makes the calls of partition 2, whose keys, accounts and offsets also occur in partition 1. */
  function complaintsAboutBoth(first: ValidRun, second: ValidRun, change?: (records: Records) => unknown): string[] {
    const [one, two] = [first.finish(), second.finish()];
    change?.(two);
    const serviceCalls = [two.calls.map((call) => ({ ...call, partition: 2 }))];
    const replicas = [...one.replicas, ...two.replicas.map((replica) => ({ ...replica, partition: 2 }))];
    const log = (node: string, partition: number) => (partition === 1 ? one : two).log(node, partition);
    return complaints(checkEvidence({ ...one, serviceCalls, replicas, log }));
  }

  it('passes, also with a write in partition 2 that no history records', () => {
    const second = new ValidRun(2).generate(200);
    second.commit('bank/unrecorded', {});
    assert.deepEqual(complaintsAboutBoth(new ValidRun(1).generate(200), second), []);
  });

  it('fails if partition 2 has lost a write whose key and offset are in partition 1', () => {
    const [first, second] = [new ValidRun(1), new ValidRun(1)];
    for (const run of [first, second]) run.submit();
    second.log.pop();
    assert.deepEqual(complaintsAboutBoth(first, second), ['durability failed']);
  });

  it('fails if an intent takes effect in both', () => {
    const [first, second] = [new ValidRun(1), new ValidRun(1)];
    for (const run of [first, second]) run.submit().intent = 'order-1';
    assert.deepEqual(complaintsAboutBoth(first, second), ['exactly-once failed']);
  });

  it('is inconclusive if partition 2 was not collected', () => {
    const found = complaintsAboutBoth(new ValidRun(1), new ValidRun(2), ({ replicas }) => replicas.splice(0));
    assert.deepEqual(found, ['durability inconclusive', 'replicas inconclusive']);
  });
});

describe('missing evidence', () => {
  const cases: Record<string, readonly [string, (records: Records, run: ValidRun) => unknown]> = {
    'an error of the run': ['evidence', ({ events }) => events.push({ kind: 'error', time: START, message: 'interrupted' })],
    'a load that never stopped': ['evidence', ({ events }) => events.splice(-2, 1)],
    'events that are cut off after a line': ['evidence', ({ events }) => events.pop()],
    'a history that is cut off after a line': ['evidence', (_, run) => run.calls.splice(20)],
    'an unreadable replica': [
      'replicas',
      ({ replicas }) => Object.assign(replicas[0] ?? {}, { error: 'timeout', digest: '', accounts: {} }),
    ],
    'a log that ends early': ['replicas', ({ logs }) => logs.get('n1')?.splice(10)],
    'a malformed line in one log': ['replicas', ({ logs }) => logs.get('n1')?.splice(10, 1, '{"offset":11,"ty')],
    'an unresolved outcome': ['outcomes', (_, run) => run.call({ op: 'submit', key: run.newKey() }, 'unknown')],
    'a fault without effect': ['faults', ({ events }, run) => events.push(run.fault({ tookEffect: false }))],
    'a fault that was never injected': [
      'faults',
      ({ run }) => run.schedule.push({ atMs: 0, faults: [{ name: 'pause', seed: 1, holdMs: 1 }] }),
    ],
  };
  for (const [title, [check, change]] of Object.entries(cases)) {
    it(`is inconclusive for ${title}`, () => {
      const run = new ValidRun(1).generate(50);
      const records = run.finish();
      change(records, run);
      const result = checkEvidence(records);
      assert.deepEqual([result.verdict, complaints(result)], ['INCONCLUSIVE', [`${check} inconclusive`]]);
    });
  }

  it('accepts one occurrence of a fault without effect if its repetition after the schedule took effect', () => {
    const verdictOf = (scheduled: readonly boolean[], repeated: readonly boolean[]): string => {
      const run = new ValidRun(1).generate(50);
      const records = run.finish();
      for (const [step, tookEffect] of [...scheduled, ...repeated].entries())
        records.events.push(run.fault({ name: 'pause', step, tookEffect }));
      records.run.schedule = scheduled.map(() => ({ atMs: 0, faults: [{ name: 'pause', seed: 1, holdMs: 1 }] }));
      return checkEvidence(records).verdict;
    };
    assert.equal(verdictOf([false, true], [true]), 'PASS');
    assert.equal(verdictOf([false, true], []), 'INCONCLUSIVE');
    assert.equal(verdictOf([false], [false]), 'INCONCLUSIVE');
    assert.equal(verdictOf([true], [false]), 'INCONCLUSIVE');
    assert.equal(verdictOf([false, false], [true]), 'INCONCLUSIVE');
  });

  it('is inconclusive if no write was acknowledged', () => {
    const run = new ValidRun(1);
    for (const call of run.calls.slice(1)) call.outcome = 'unknown';
    run.time += 60_000;
    assert.deepEqual(complaintsAbout(run), ['availability inconclusive']);
  });

  it('is inconclusive if the history is empty', () => {
    const run = new ValidRun(1);
    run.calls = [];
    assert.deepEqual(complaintsAbout(run), ['availability inconclusive']);
  });

  it('does not hide a proven violation', () => {
    const run = new ValidRun(1);
    run.commit(run.submit().key, {});
    run.events.push({ kind: 'error', time: START, message: 'interrupted' });
    assert.equal(checkEvidence(run.finish()).verdict, 'FAIL');
  });

  it('never fails a run whose logs lack their start or end, or whose history lacks lines', () => {
    for (let seed = 0; seed < 120; seed++) {
      const random = new Random(seed);
      const run = new ValidRun(seed, random.pick(['', 'run-1/'])).generate(120);
      const records = run.finish();
      const count = random.integer(5, run.log.length - 5);
      if (seed % 3 === 0) for (const lines of records.logs.values()) lines.splice(count);
      else if (seed % 3 === 1) {
        for (const lines of records.logs.values()) lines.splice(0, count);
        for (const replica of records.replicas) replica.from += count;
      } else {
        for (let lost = 0; lost < 20; lost++) run.calls.splice(random.integer(0, run.calls.length - 1), 1);
        records.problems.push('history.ndjson, line 1: invalid');
      }
      const result = checkEvidence(records);
      assert.equal(
        result.verdict,
        'INCONCLUSIVE',
        `seed ${seed}: ${JSON.stringify(result.checks.flatMap(({ violations }) => violations))}`,
      );
    }
  });
});

describe('the files of a run', () => {
  const line = `{"id":"1","client":"é","op":"submit","key":"k","start":${START},"end":${START},"outcome":"ok"}`;
  async function read(content: string | Buffer): Promise<{ outcomes: string[]; problems: string[] }> {
    const path = join(root, 'history');
    const problems: string[] = [];
    writeFileSync(path, content);
    return { outcomes: (await readHistory(path, 'h', problems)).map(({ outcome }) => outcome), problems };
  }

  it('may have a BOM, CRLF, blank lines, nulls, a replaced line and a last line that is cut off', async () => {
    const started = line.replace(`"end":${START},"outcome":"ok"`, '"end":null,"outcome":"unknown","offset":null');
    assert.deepEqual(await read(`\uFEFF${started}\r\n\r\n  \n${line}\r\n${line.slice(0, 30)}`), { outcomes: ['ok'], problems: [] });
    assert.deepEqual(await read(line), { outcomes: ['ok'], problems: [] });
  });

  it('keep the first attempt if a retry reuses its id', async () => {
    const started = line.replace(`"end":${START},"outcome":"ok"`, '"outcome":"unknown"');
    const [timedOut, refused] = ['"unknown"', '"refused"'].map((outcome) => line.replace('"ok"', outcome));
    assert.deepEqual((await read(`${started}\n${timedOut}\n${started}\n${refused}`)).outcomes, ['unknown', 'refused']);
    assert.deepEqual((await read(`${started}\n${line.replace('"k"', '"another key"')}`)).outcomes, ['unknown', 'ok']);
  });

  it('are reported with the line and the field that is invalid', async () => {
    const invalid: [string | Buffer, RegExp][] = [
      [`${line}\n${line.slice(0, 30)}\n`, /^h, line 2: not a complete JSON value/],
      [line + line, /^h, line 1: not a complete JSON value/],
      [line.replace('"ok"', '"done"'), /^h, line 1: field "outcome": /],
      [line.replace('"submit"', '"transfer","legs":[{"from":"a","to":"b","amount":5}]'), /field "legs.0.amount": .*expected string/],
      [line.replace(`${START}`, `${START / 1000}`), /field "start": must be in milliseconds/],
      [line.replace(`"end":${START}`, `"end":${START - 1}`), /field "end": .*not before "start"/],
      [line.replace(`"end":${START},`, ''), /field "end": is required/],
      [`${line.replace(/"end".*/, '"outcome":"unknown"}')}\n${line.replace('{', '{"partition":2,')}`, /^h: call 1 ran in partition 2/],
      [Buffer.from(`\uFEFF${line}`, 'utf16le'), /write the file in UTF-8/],
      [Buffer.from(`${line}\n`, 'latin1'), /write the file in UTF-8/],
    ];
    for (const [content, message] of invalid) assert.match((await read(content)).problems.join(), message);
  });

  it('include the example of the manual', async () => {
    const page = readFileSync(new URL('../../../../../docs/reference/chaos.md', import.meta.url), 'utf8');
    const example = /```json\n(\{"id".*?)```/s.exec(page)?.[1] ?? '';
    assert.deepEqual(await read(example.replaceAll('\n ', '')), { outcomes: ['ok'], problems: [] });
  });

  it('give the same result as the records in memory, and none can be missing', async () => {
    const run = new ValidRun(1).generate(100);
    asService(run, run.submit());
    const records = run.finish();
    const directory = join(root, 'whole');
    const paths = writeRecords(directory, records);
    assert.deepEqual(await checkRun(directory), checkEvidence(records));
    appendFileSync(join(directory, 'histories', 'service-1.ndjson'), 'oops\n');
    assert.match((await checkRun(directory)).summary, /does not prove .* histories\/service-1.ndjson, line 2: /);
    for (const path of paths.filter((one) => !one.includes('histories'))) {
      writeRecords(directory, records);
      rmSync(path);
      const { verdict, summary } = await checkRun(directory);
      assert.equal(verdict, 'INCONCLUSIVE', path);
      assert.match(summary, /is missing/);
    }
  });

  it('never fail a run by being cut off, and never crash the checker', async () => {
    const directory = join(root, 'mutated');
    const paths = writeRecords(directory, new ValidRun(2, 'run-1/').generate(60).finish());
    const values = ['null', '-1', '0', '1e99', '99999999999', '""', '"x"', '"-7"', '[]', '{}', '"__proto__"', 'true'];
    const verdicts = new Set<string>();
    for (let seed = 0; seed < 300; seed++) {
      const random = new Random(seed);
      const path = random.pick(paths);
      const text = readFileSync(path, 'utf8');
      const isCut = seed % 4 === 0;
      const { index, 0: token } = random.pick([...text.matchAll(/"[^"]*"|-?\d+|\n/g)]);
      const mutated = text.slice(0, index) + (isCut ? '' : random.pick(values) + text.slice(index + token.length));
      // Equal logs take a mutation past the comparison of the replicas.
      const changed = path.includes('logs') && random.chance(0.7) ? paths.filter((one) => one.includes('logs')) : [path];
      for (const one of changed) writeFileSync(one, mutated);
      const { verdict } = await checkRun(directory);
      if (isCut) assert.notEqual(verdict, 'FAIL', `seed ${seed}`);
      verdicts.add(verdict);
      for (const one of changed) writeFileSync(one, text);
    }
    assert.deepEqual([...verdicts].sort(), ['FAIL', 'INCONCLUSIVE', 'PASS']);
  });
});

it('only the cursors of a restored node may have another cluster id, but no other digest', () => {
  const verdictWith = (node: string, cursor: string) => {
    const run = new ValidRun(1);
    Object.assign(run.at(run.submit().offset), { place: 'p1-aa-1-5-6-cc' });
    const records = run.finish();
    Object.assign(records.replicas[2] ?? {}, { node });
    records.logs.set(
      node,
      [...records.log('n3', 1)].map((line) => line.replace('p1-aa-1-5-6-cc', cursor)),
    );
    return checkEvidence(records).verdict;
  };
  assert.equal(verdictWith('restored', 'p1-bb-1-5-6-cc'), 'PASS');
  assert.equal(verdictWith('restored', 'p1-bb-1-5-6-dd'), 'FAIL');
  assert.equal(verdictWith('n3', 'p1-bb-1-5-6-cc'), 'FAIL');
});
