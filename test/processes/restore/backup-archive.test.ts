// `backup save`, `backup verify` and `restore` with the URL of an archive, on real nodes and a real S3 server.
import assert from 'node:assert/strict';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { Ledgerline } from '@ledgerline/client';
import { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { drillUnlessReplacing, liftDrill } from '../../support/drill.ts';
import { startForwardProxy } from '../../support/forward-proxy.ts';
import { literally } from '../../support/literally.ts';
import { needs } from '../../support/prerequisites.ts';
import { command, commandInProcess, ready, startCluster, temporaryDirectory } from '../../support/processes.ts';
import { TestS3 } from '../../support/s3.ts';

test('a cluster is saved to an encrypted archive, verified, and restored from it', {
  skip: needs('SeaweedFS'),
  timeout: 240_000,
}, async (context) => {
  const [s3, cluster, directory] = [
    await TestS3.start(context),
    await startCluster(context, { nodes: 1 }),
    await temporaryDirectory(context),
  ];
  const [url, keyFile] = [s3.newUrl(), join(directory, 'key')];
  await writeFile(keyFile, 'ab'.repeat(32));
  const front = await s3.proxy(context);
  const proxy = await startForwardProxy(context, { destination: front.endpoint });
  const run = async (args: readonly string[], env = s3.readOnlyEnv): Promise<string> => {
    const { code, out, err } = await commandInProcess([...args, '--key-file', keyFile, '--s3-proxy', proxy.url], { url: cluster.url, env });
    assert.equal(code, 0, out + err);
    return out;
  };
  await using ledger = await Ledgerline.connect(cluster.url);
  const put = (key: string) => ledger.submit({ type: 'pay', key, deltas: [{ put: `balance/${key}`, value: key }] });
  await put('a');
  assert.match(await run(['backup', 'save', url, '--snapshot', '--s3-server-side-encryption', 'AES256'], s3.env), /^1 transactions added/m);
  const uploads = front.requests.filter(({ method }) => method === 'PUT');
  assert.deepEqual(new Set(uploads.map(({ headers }) => headers['x-amz-server-side-encryption'])), new Set(['AES256']));
  await put('b');
  assert.match(await run(['backup', 'save', url], s3.env), /^1 transactions added/m);

  const unused = join(directory, 'unused');
  const env = { ...s3.readOnlyEnv, LEDGERLINE_ARCHIVE_URL: pathToFileURL(unused).href };
  const verified = await command(['backup', 'verify', url, '--key-file', keyFile], { env });
  assert.equal(verified.code, 0, verified.out + verified.err);
  assert.match(verified.out, /history equal, state at a snapshot of the cluster equal, state of a restored node equal\nsound: /);
  assert.deepEqual(await readdir(directory), ['key'], 'the scratch node has no archive');

  const next = await DevCluster.prepare({ directory: join(directory, 'next'), nodes: 3, partitions: 1, basePort: 0, env: s3.readOnlyEnv });
  context.after(() => next.stop('SIGKILL'));
  const printed = await run(['restore', url, '--drill', '--config', next.configFile('n1')]);
  await liftDrill(next.dataDirectory('n1'));
  const flags = /up to the same offsets: (.*)/.exec(printed)?.[1]?.split(' ') ?? [];
  await run(['backup', 'save', url, '--snapshot'], s3.env);
  await put('c');
  await run(['backup', 'save', url], s3.env);
  for (const id of ['n2', 'n3']) {
    await run(['restore', url, ...drillUnlessReplacing(flags), '--config', next.configFile(id), ...flags]);
    await liftDrill(next.dataDirectory(id));
  }
  const source = await readFile(join(next.dataDirectory('n1'), 'archive-source'), 'utf8');
  assert.match(source, literally(s3.endpoint));
  assert.doesNotMatch(source, literally(String(s3.readOnlyEnv.AWS_SECRET_ACCESS_KEY)));
  assert.ok(source.includes(`"proxy":"${proxy.url}"`));
  for (const id of next.ids()) next.startNode(id);
  await ready(next, { everyNode: true });
  await using restored = await Ledgerline.connect(next.url);
  assert.equal(await restored.committedOffset(), 2);
  assert.equal((await restored.submit({ type: 'pay', key: 'c', data: 'new' })).offset, 3);

  const refused = await commandInProcess(['backup', 'save', url, '--key-file', keyFile], { url: next.url, env: s3.env });
  assert.equal(refused.code, 1, refused.err);
  assert.match(refused.err, /OTHER_HISTORY/);
});
