// The log lines of a node: what cannot be written does not end it.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { closeSync, constants, existsSync, openSync, readSync } from 'node:fs';
import { mkdtemp, readFile, rename, rm } from 'node:fs/promises';
import { devNull, tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { lineWriter, openLog } from '../../../../cmd/serve/node-logger.ts';
import type { ServerConfig } from '../../../../cmd/serve/server-config.ts';

test('a log that was moved away is opened again, at another level or elsewhere', async (context) => {
  const folder = await mkdtemp(join(tmpdir(), 'ledgerline-lines-'));
  context.after(() => rm(folder, { recursive: true, force: true }));
  const file = join(folder, 'node.log');
  const said = async (name: string) => (await readFile(join(folder, name), 'utf8')).match(/(?<="msg":")[a-z]+/g)?.join();
  const { log, takeUp } = openLog({ node: { id: 'n1' }, log: { level: 'info', file } } as ServerConfig);
  log('serving', {}, 'one');
  await rename(file, join(folder, 'old'));
  log('serving', {}, 'two');
  takeUp({ level: 'warn', file });
  log('serving', {}, 'three');
  log('removed', {}, 'four');
  assert.throws(() => takeUp({ level: 'info', file: join(folder, 'none', 'node.log') }), { code: 'LOG_FILE' });
  log('removed', {}, 'five');
  assert.deepEqual([await said('old'), await said('node.log')], ['one,two', 'four,five']);
  takeUp({ level: 'silent' });
});

const FULL = '/dev/full';

test('lines are in the file when the call returns', async (context) => {
  const folder = await mkdtemp(join(tmpdir(), 'ledgerline-lines-'));
  context.after(() => rm(folder, { recursive: true, force: true }));
  const fd = openSync(join(folder, 'log'), 'w');
  context.after(() => closeSync(fd));
  lineWriter(fd).write('one\n');
  assert.equal(await readFile(join(folder, 'log'), 'utf8'), 'one\n');
});

// The disk of the data was full, the log lines went to the same disk, and the node that should have gone on as
// read-only ended at the line that said so.
test('lines that a full disk refuses throw nothing', { skip: existsSync(FULL) ? false : `there is no ${FULL}` }, (context) => {
  const fd = openSync(FULL, 'w');
  const to = lineWriter(fd);
  // The writer retries later. By then the descriptor could belong to a file of another test.
  context.after(() => closeSync(to.moveTo(openSync(devNull, 'w'))));
  for (let count = 0; count < 3; count++) to.write('too little space is free\n');
});

/** A pipe of which this process has both ends. */
function pipe(folder: string): number {
  execFileSync('mkfifo', [join(folder, 'pipe')]);
  return openSync(join(folder, 'pipe'), constants.O_RDWR | constants.O_NONBLOCK);
}

/** What lies in the pipe now. */
function drain(fd: number): string {
  const chunk = Buffer.alloc(1024 * 1024);
  let text = '';
  for (;;) {
    try {
      text += chunk.toString('utf8', 0, readSync(fd, chunk));
    } catch {
      return text;
    }
  }
}

// A log shipper that hung took the node with it, heartbeats and all.
test('a reader of the log that has stopped reading stops nobody, and is told later how many lines it missed', async (context) => {
  const folder = await mkdtemp(join(tmpdir(), 'ledgerline-lines-'));
  context.after(() => rm(folder, { recursive: true, force: true }));
  const fd = pipe(folder);
  context.after(() => closeSync(fd));
  const to = lineWriter(fd, { node: 'n1' });
  const line = `${JSON.stringify({ pad: 'x'.repeat(1000) })}\n`;
  const count = 2000;
  for (let written = 0; written < count; written++) to.write(line);

  // Each line that is written makes the writer go on with those that wait.
  let text = '';
  for (let more = drain(fd); more !== ''; more = drain(fd)) {
    text += more;
    to.write('');
  }
  const lines = text.trimEnd().split('\n');
  const told = lines.map((each) => JSON.parse(each) as { node?: string; lines?: number }).filter((each) => each.lines !== undefined);
  assert.equal(told.length, 1);
  assert.equal(told[0]?.node, 'n1');
  assert.equal(lines.length - 1 + (told[0]?.lines ?? 0), count, 'what is not there was counted');
  assert.ok(lines.length > 1000, 'a megabyte of lines waits');
});
