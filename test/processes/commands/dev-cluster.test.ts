// The dev cluster that service tests use passes the ledger conformance suite while its nodes are killed.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { test } from 'node:test';
import { LedgerlineError } from '@ledgerline/client';
import { startDevCluster } from '@ledgerline/client/testing';
import { ledgerSuite } from '../../conformance/ledger-suite.ts';
import { commandInProcess, exitOf, firstLine, until } from '../../support/processes.ts';

ledgerSuite('a cluster whose leader is killed', async () => {
  const cluster = await startDevCluster({ partitions: 2 });
  return {
    url: cluster.url,
    losingAnswer: async (submit) => {
      const { partitions } = await cluster.ledger.status();
      const leader = partitions[0]?.leader ?? '';
      const [receipt] = await Promise.all([submit(), cluster.kill(leader)]);
      await cluster.restart(leader);
      return receipt;
    },
    close: () => cluster.close(),
  };
});

test('an unknown node, a node that cannot start and an invalid option cause errors', async () => {
  await assert.rejects(startDevCluster({ nodes: 8 }), /^LedgerlineError: nodes is 8/);
  await using cluster = await startDevCluster({ nodes: 1 });
  await assert.rejects(cluster.kill('n2'), (error) => LedgerlineError.is(error) && /there is no node n2/.test(error.message));

  // Another listener takes the node's port while it is down. The restart must fail instead of waiting indefinitely.
  await cluster.kill('n1');
  const port = Number(/:(\d+)$/.exec(cluster.url)?.[1]);
  const other = createServer((socket) => socket.destroy()).listen(port, '127.0.0.1');
  await once(other, 'listening');
  await assert.rejects(cluster.restart('n1'), {
    code: 'UNREACHABLE',
    message: /n1 did not come back after the restart: it exited with exit status 1: .*LISTEN/s,
  });
  other.close();
  await once(other, 'close');
  await cluster.restart('n1');
});

const PROGRAM = `
import { startDevCluster } from '@ledgerline/client/testing';
const { url } = await startDevCluster({ nodes: 1 });
process.stdout.write(url + '\\n', () => process.kill(process.pid, 'SIGKILL'));
`;

test('the nodes exit with their parent process, even if it is killed', async () => {
  const url = await firstLine(
    spawn(process.execPath, ['--input-type=module', '--eval', PROGRAM], { stdio: ['ignore', 'pipe', 'inherit'] }),
  );
  await until('nobody answers', async () => (await commandInProcess(['status', '--timeout', '200ms'], { url })).code === 3);
});

test('the documented example matches the code that runs', async () => {
  const page = readFileSync('docs/testing-a-service.md', 'utf8');
  const program = /```ts\n(import \{ startDevCluster \}.*?)```/s.exec(page)?.[1] ?? assert.fail('there is an example');
  assert.match(program, /nodes: 3/);
  const child = spawn(process.execPath, ['--input-type=module', '--eval', program.replace('nodes: 3', 'nodes: 1')], {
    stdio: ['ignore', 'inherit', 'inherit'],
  });
  assert.deepEqual(await exitOf(child), [0, null]);
});
