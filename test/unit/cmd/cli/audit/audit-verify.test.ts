// The audit log verifier detects every changed byte and every removed, moved or added line, and reports what it cannot
// prove.
import assert from 'node:assert/strict';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { runAuditVerify } from '../../../../../cmd/cli/audit/audit-verify.ts';
import { type AuditPosition, type AuditRecord, CHAIN_START, lineAfter, readLine } from '../../../../../cmd/shared/audit/audit-line.ts';
import { interruptionOf } from '../../../../../cmd/shared/audit/last-line.ts';
import { type AuditPart, type LoggedEnd, verifyAudit } from '../../../../../cmd/shared/audit/verify-chain.ts';
import { CommandError } from '../../../../../cmd/shared/exit.ts';
import { Random } from '../../../../../cmd/shared/random.ts';
import { temporaryDirectory } from '../../../../support/processes.ts';

const SEED = 1;
const TIME = '2026-01-31T02:14:07.120Z';

/** The lines of a log, with their terminators. The node was killed after the second line. */
function linesOf(count: number, after = CHAIN_START): Buffer[] {
  const lines: Buffer[] = [];
  let last: AuditPosition = after;
  const add = (record: AuditRecord): void => {
    const line = lineAfter(last, { time: TIME, node: 'n1', ...record });
    last = line;
    lines.push(line.bytes);
  };
  for (let at = 0; at < count; at++) {
    if (at === 2) {
      const rest = Buffer.from('{"audit":1,"numb');
      const record = interruptionOf({ last, rest, endsWithNewline: false }) ?? assert.fail();
      lines.push(Buffer.concat([rest, Buffer.from('\n')]));
      add(record);
    } else add({ event: 'change-members', change: 'remove', member: `n${at}`, outcome: 'done' });
  }
  return lines;
}

/** Splits the lines into two files. */
function partsOf(lines: readonly Buffer[]): AuditPart[] {
  const half = Math.floor(lines.length / 2);
  const part = (name: string, some: readonly Buffer[]): AuditPart => ({ name, bytes: Buffer.concat(some) });
  return [part('audit.log', lines.slice(half)), part('audit.log.1', lines.slice(0, half))];
}

/** The end of the chain as the node's own log records it. */
function endOf(lines: readonly Buffer[]): LoggedEnd[] {
  const { number, digest } = readLine((lines.at(-1) ?? assert.fail()).subarray(0, -1)) ?? assert.fail();
  return [{ number, digest, node: 'n1', time: TIME }];
}

type Verify = (
  parts: readonly AuditPart[],
  loggedEnds: readonly LoggedEnd[],
) => { readonly findings: readonly unknown[]; readonly notes: readonly string[] };

/** Applies every single-byte and single-line corruption, and returns those that `verify` misses. */
function missedBy(verify: Verify, lines: readonly Buffer[]): string[] {
  const random = new Random(SEED);
  const missed: string[] = [];
  const loggedEnds = endOf(lines);
  const assertDetected = (what: string, changed: readonly Buffer[]): void => {
    const { findings, notes } = verify(partsOf(changed), loggedEnds);
    if (findings.length + notes.length === 0) missed.push(what);
  };
  for (const [at, line] of lines.entries()) {
    assertDetected(`line ${at} removed`, lines.toSpliced(at, 1));
    assertDetected(`line ${at} twice`, lines.toSpliced(at, 0, line));
    if (at > 0) assertDetected(`lines ${at - 1} and ${at} swapped`, lines.toSpliced(at - 1, 2, line, lines[at - 1] ?? line));
    for (let byte = 0; byte < line.length; byte++) {
      const changed = Buffer.from(line);
      changed[byte] = (changed[byte] ?? 0) ^ random.integer(1, 255);
      assertDetected(`byte ${byte} of line ${at}`, lines.toSpliced(at, 1, changed));
    }
  }
  return missed;
}

test('a valid log verifies in any file order, even if a crash truncated a line', () => {
  const lines = linesOf(8);
  const [newer, older] = partsOf(lines);
  assert.ok(newer !== undefined && older !== undefined);
  for (const parts of [
    [newer, older],
    [older, newer],
  ]) {
    const { findings, notes, first, last } = verifyAudit(parts, endOf(lines));
    assert.deepEqual([findings, notes, first?.number, last?.number], [[], [], 1, 8]);
  }
});

test(`every changed byte and every removed, duplicated or swapped line is detected (seed ${SEED})`, () => {
  assert.deepEqual(missedBy(verifyAudit, linesOf(6)), []);
});

test('the corruption test fails for a verifier that checks only single lines, or only sequence numbers', () => {
  const lines = linesOf(6);
  const read = (parts: readonly AuditPart[]) =>
    parts.flatMap(({ bytes }) => bytes.toString('latin1').split('\n')).flatMap((line) => readLine(Buffer.from(line, 'latin1')) ?? []);
  const eachLine: Verify = (parts) => ({ findings: read(parts).filter(({ isValid }) => !isValid), notes: [] });
  const onlyNumbers: Verify = (parts) => {
    const numbers = read(parts).map(({ number }) => number);
    return { findings: numbers.toSorted((a, b) => a - b).filter((number, at) => number !== at + 1), notes: [] };
  };
  assert.ok(missedBy(eachLine, lines).includes('line 1 removed'));
  assert.ok(missedBy(onlyNumbers, lines).some((what) => what.startsWith('byte ')));
});

test('each finding is reported once, with its location', () => {
  const lines = linesOf(8);
  const found = (changed: readonly Buffer[], loggedEnds = endOf(lines)) =>
    verifyAudit([{ name: 'a', bytes: Buffer.concat(changed) }], loggedEnds).findings.map(({ line, what }) => `${line}: ${what}`);
  const altered = Buffer.from((lines[5] ?? assert.fail()).toString().replace('"remove"', '"rename"'));
  assert.deepEqual(found(lines.toSpliced(5, 1, altered)), ['6: this line was changed']);
  assert.deepEqual(found(lines.toSpliced(5, 2)), ['6: 2 lines are missing before this one: number 7 follows 4']);
  assert.match(found(lines.slice(0, -1)).join(), /^8: the log of n1 records a different line 8: the audit log was truncated or rewritten$/);
  // Anyone with write access can rewrite the whole file with valid digests.
  const forged = linesOf(3, CHAIN_START).concat(
    linesOf(5, readLine((linesOf(3).at(-1) ?? assert.fail()).subarray(0, -1)) ?? assert.fail()),
  );
  assert.match(found(forged).join(), /records a different line 8/);
  assert.deepEqual(found([Buffer.from('hello\n')]), [
    '1: this line is incomplete: if the node was killed, it records that at its next start',
    '1: no audit log lines found',
  ]);
});

test('the verifier reports what it cannot prove', () => {
  const lines = linesOf(8);
  const notes = (changed: readonly Buffer[], loggedEnds?: readonly LoggedEnd[]) =>
    verifyAudit([{ name: 'a', bytes: Buffer.concat(changed) }], loggedEnds).notes.join('\n');
  assert.match(notes(lines), /^only the log of the node can confirm that line 8 was the last one/);
  assert.match(notes(lines.slice(4), endOf(lines)), /^the lines 1 to 3 are in none of these files/);
  assert.match(notes([...lines, ...linesOf(2)], endOf(lines)), /^a new log begins in a, line 10/);
});

test("the command reads compressed files and the node's log, and its exit status reflects the result", async (t) => {
  const directory = await temporaryDirectory({ after: (run) => t.after(run) });
  const [audit, older, log] = ['audit.log', 'audit.log.1.gz', 'node.log'].map((name) => join(directory, name)) as [string, string, string];
  const lines = linesOf(8);
  const [newer, old] = partsOf(lines);
  await writeFile(audit, newer?.bytes ?? '');
  await writeFile(older, gzipSync(old?.bytes ?? ''));
  await writeFile(log, `{"event":"serving"}\n${JSON.stringify({ event: 'audit-end', ...endOf(lines)[0] })}\n{"event":"audit-end"`);
  const run = async (files: readonly string[], ...logs: string[]) => {
    const out: string[] = [];
    const streams = { out: (text: string) => void out.push(text), err: () => undefined };
    const context = { env: {}, streams, signal: new AbortController().signal, isTerminal: false };
    return { code: await runAuditVerify({ files, log: logs.length === 0 ? undefined : logs }, context), out: out.join('') };
  };
  const sound = await run([audit, older], log);
  assert.equal(sound.code, 0, sound.out);
  assert.match(sound.out, /^sound: lines 1 to 8, the last digest is [0-9a-f]{64}\n$/);
  assert.match((await run([audit, older])).out, /^not proven: only the log/);
  await writeFile(audit, (newer?.bytes ?? Buffer.alloc(0)).subarray(0, -1));
  const cut = await run([audit, older], log);
  assert.equal(cut.code, 6);
  assert.match(cut.out, /audit\.log:5: the newline after this line is missing\nCHANGED: lines 1 to 8/);
  await assert.rejects(
    run([join(directory, 'none')]),
    (error) => error instanceof CommandError && /none cannot be read/.test(error.message),
  );
});

test('the first format is still read', async () => {
  const directory = 'test/fixtures/audit-format-1';
  const parts = await Promise.all((await readdir(directory)).map(async (name) => ({ name, bytes: await readFile(join(directory, name)) })));
  const { findings, first, last } = verifyAudit(parts);
  assert.deepEqual([findings, first?.number, last?.number], [[], 1, 9]);
});
