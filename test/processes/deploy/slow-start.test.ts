// An orchestrator must not kill a node that takes long to open its storage.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { appendFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { freePorts } from '../../../cmd/testkit/dev-cluster.ts';
import { startCluster, until } from '../../support/processes.ts';

test('/livez answers while the node opens its storage', async (context) => {
  const cluster = await startCluster(context, { nodes: 1 });
  await cluster.kill('n1');
  // LevelDB blocks when it reads this file, because nothing writes to the pipe.
  const current = join(cluster.dataDirectory('n1'), 'state', 'CURRENT');
  await rm(current);
  execFileSync('mkfifo', [current]);
  const [port] = await freePorts(1);
  await appendFile(cluster.configFile('n1'), `metrics: { listen: ${port} }\n`);
  cluster.startNode('n1');
  const statusOf = (path: string) =>
    fetch(`http://127.0.0.1:${port}${path}`).then(
      ({ status }) => status,
      () => undefined,
    );
  await until('/livez answers', async () => (await statusOf('/livez')) === 200);
  assert.deepEqual([await statusOf('/readyz'), await statusOf('/caught-up')], [503, 503]);
});
