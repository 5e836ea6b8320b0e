// The node's logger: a failed write never terminates the node.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { closeSync, constants, openSync, readFileSync, readSync } from 'node:fs';
import { mkdtemp, readFile, rename, rm } from 'node:fs/promises';
import { devNull, tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { openLog } from '../../../../cmd/server/node-logger.ts';
import type { ServerConfig } from '../../../../cmd/server/server-config.ts';
import { lineWriter } from '../../../../cmd/shared/line-writer.ts';
import { needs } from '../../../support/prerequisites.ts';
import { until } from '../../../support/until.ts';

test('a log line has no control or direction characters, and keeps its value', async (context) => {
  const folder = await mkdtemp(join(tmpdir(), 'ledgerline-lines-'));
  context.after(() => rm(folder, { recursive: true, force: true }));
  const path = join(folder, 'node.log');
  const fd = openSync(path, 'w');
  const to = lineWriter(fd);
  to.write(`${JSON.stringify({ msg: 'a\u009b\u202eb' })}\n`);
  await until(to.flush);
  closeSync(fd);
  assert.equal(await readFile(path, 'utf8'), '{"msg":"a\\u009b\\u202eb"}\n');
});

test('a rotated log is reopened, optionally with another level or destination', async (context) => {
  const folder = await mkdtemp(join(tmpdir(), 'ledgerline-lines-'));
  context.after(() => rm(folder, { recursive: true, force: true }));
  const file = join(folder, 'node.log');
  const messagesIn = async (name: string) => (await readFile(join(folder, name), 'utf8')).match(/(?<="msg":")[a-z]+/g)?.join();
  const { log, reconfigure, flush } = await openLog({ node: { id: 'n1' }, log: { level: 'info', file } } as ServerConfig);
  log('serving', {}, 'one');
  await rename(file, join(folder, 'old'));
  log('serving', {}, 'two');
  await until(flush);
  await reconfigure({ level: 'warn', file });
  log('serving', {}, 'three');
  log('removed', {}, 'four');
  await assert.rejects(reconfigure({ level: 'info', file: join(folder, 'none', 'node.log') }), { code: 'LOG_FILE' });
  log('removed', {}, 'five');
  await until(flush);
  assert.deepEqual([await messagesIn('old'), await messagesIn('node.log')], ['one,two', 'four,five']);
  await reconfigure({ level: 'silent' });
});

const FULL = '/dev/full';

test('lines are in the file when the call returns, if the file keeps up', async (context) => {
  const folder = await mkdtemp(join(tmpdir(), 'ledgerline-lines-'));
  context.after(() => rm(folder, { recursive: true, force: true }));
  const fd = openSync(join(folder, 'log'), 'w');
  context.after(() => closeSync(fd));
  const to = lineWriter(fd);
  let count = 0;
  // The wait is short, so a loaded machine misses it for some lines.
  await until(() => {
    for (let inTime = 0; inTime < 5; inTime++) {
      to.write('one\n');
      if (readFileSync(join(folder, 'log'), 'utf8') !== 'one\n'.repeat(++count)) return false;
    }
    return true;
  });
});

// The data and the log may share a full disk. The node must survive logging that it has become read-only.
test('logging to a full disk does not throw', { skip: needs('/dev/full') }, (context) => {
  const fd = openSync(FULL, 'w');
  const to = lineWriter(fd);
  // The writer retries later. By then the descriptor could belong to a file of another test.
  context.after(async () => {
    to.moveTo(openSync(devNull, 'w'));
    await until(to.flush);
    closeSync(fd);
  });
  for (let count = 0; count < 3; count++) to.write('too little space is free\n');
});

/** Opens a pipe with both ends in this process. */
function pipe(folder: string): number {
  execFileSync('mkfifo', [join(folder, 'pipe')]);
  return openSync(join(folder, 'pipe'), constants.O_RDWR | constants.O_NONBLOCK);
}

/** Reads the current contents of the pipe. */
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

// A hung log shipper must not delay heartbeats.
test('a stalled log reader does not block the node, and later gets the number of dropped lines', async (context) => {
  const folder = await mkdtemp(join(tmpdir(), 'ledgerline-lines-'));
  context.after(() => rm(folder, { recursive: true, force: true }));
  const fd = pipe(folder);
  context.after(() => closeSync(fd));
  const to = lineWriter(fd, { node: 'n1' });
  const line = `${JSON.stringify({ pad: 'x'.repeat(1000) })}\n`;
  const count = 2000;
  for (let written = 0; written < count; written++) to.write(line);

  // Each new line makes the writer flush its queue.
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
