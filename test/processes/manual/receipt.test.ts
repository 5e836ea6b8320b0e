// The commands of docs/receipts.md and the program of its file format run verbatim, and `receipt` has the documented
// exit codes.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { gzipSync } from 'node:zlib';
import { memoryLedger } from '@ledgerline/client/testing';
import { EXIT } from '../../../cmd/shared/exit.ts';
import { commandInProcess, MAIN, temporaryDirectory } from '../../support/processes.ts';

const ROOT = process.cwd();
const PAGE = ['receipts.md', 'reference/receipt-format.md'].map((page) => readFileSync(join(ROOT, 'docs', page), 'utf8')).join('\n');
const FIXTURE = join(ROOT, 'test/fixtures/receipt-format-1/receipt.txt');
const HELD = '15a9a4db1a06d59fff2267aacd54b3d14e67244e147e3375c10efe7c19112194';
const execute = promisify(execFile);

/** The first code block of a language. */
function blockOf(language: string): string {
  return new RegExp(`^\`\`\`${language}\\n([\\s\\S]*?)^\`\`\`$`, 'm').exec(PAGE)?.[1] ?? '';
}

test('the documented commands save and verify a receipt, and the documented program computes the same digest', async (context) => {
  const cwd = await temporaryDirectory(context);
  await using testing = await memoryLedger();
  const { ledger, url } = testing;
  const { place } = await ledger.submit({ type: 'pay.v1', key: 'invoice-1', data: 'one\n  key     invoice-2' });
  await ledger.submit({ type: 'pay.v1', data: 'two' });
  const digest = (await ledger.status()).partitions[0]?.nodes[0]?.digest;
  const env = { ...process.env, LEDGERLINE_URL: url, PLACE: place, DIGEST: digest };
  const lines = blockOf('console').trimEnd().split('\n');
  assert.equal(lines.length, 2);
  const outputs: string[] = [];
  for (const line of lines) {
    const command = line.slice(2).replace('npx ledgerline', `'${process.execPath}' '${MAIN}'`);
    outputs.push((await execute('sh', ['-c', command], { cwd, env })).stdout);
  }
  const [saved = '', proven = ''] = outputs;
  assert.ok(digest !== undefined && saved.includes(digest));
  assert.match(
    proven,
    /^PROVEN: .*\n {2}offset {2}1\n {2}type {4}pay\.v1\n {2}key {5}invoice-1\n.*\n {2}data one\\n {2}key {5}invoice-2\n$/,
  );
  writeFileSync(join(cwd, 'digest.mjs'), blockOf('js'));
  assert.equal((await execute(process.execPath, ['digest.mjs'], { cwd })).stdout, `${digest}\n`);
});

test('verify accepts a valid receipt and explains an invalid one, without a cluster', async (context) => {
  const cwd = await temporaryDirectory(context);
  const text = readFileSync(FIXTURE, 'utf8');
  copyFileSync(FIXTURE, join(cwd, 'receipt.txt'));
  writeFileSync(join(cwd, 'receipt.txt.gz'), gzipSync(text));
  writeFileSync(join(cwd, 'cut.txt.gz'), gzipSync(text).subarray(0, 500));
  writeFileSync(join(cwd, 'changed.txt'), text.replace('entry A', 'entry B'));
  const verify = async (file: string, ...flags: string[]) => {
    const { code, out, err } = await commandInProcess(['receipt', 'verify', join(cwd, file), ...flags], { url: 'none' });
    return { code, stdout: out, stderr: err };
  };
  const shown = blockOf('text');
  assert.match(shown, /^PROVEN/);
  for (const file of ['receipt.txt', 'receipt.txt.gz'])
    assert.deepEqual(await verify(file, '--digest', HELD), { code: EXIT.ok, stdout: shown, stderr: '' });
  const unproven = await verify('receipt.txt');
  assert.equal(unproven.code, EXIT.failed);
  assert.ok(unproven.stdout.includes(HELD) && !unproven.stdout.includes('invoice') && unproven.stderr.includes('proves nothing'));
  for (const [file, digest, code] of [
    ['receipt.txt', HELD.replace('1', '2'), EXIT.damage],
    ['changed.txt', HELD, EXIT.damage],
    ['cut.txt.gz', HELD, EXIT.damage],
    ['receipt.txt', HELD.slice(0, 16), EXIT.usage],
    ['receipt.txt', '', EXIT.usage],
    ['absent.txt', HELD, EXIT.failed],
  ] as const) {
    const refused = await verify(file, '--digest', digest);
    assert.deepEqual([refused.code, refused.stdout], [code, ''], `${file} with ${digest}: ${refused.stderr}`);
  }
});
