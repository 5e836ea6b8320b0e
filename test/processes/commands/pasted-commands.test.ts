// Commands that the CLI prints have the intended effect when they are pasted into real shells.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { dirname } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { Ledgerline } from '@ledgerline/client';
import { resolveHint } from '../../../cmd/cli/client/submit.ts';
import { shellLine } from '../../../cmd/shared/shell.ts';
import { escapedText } from '../../../rpc/formats/printable.ts';
import { needs } from '../../support/prerequisites.ts';
import { command, commandInProcess, MAIN, programInProcess, startCluster } from '../../support/processes.ts';

const run = promisify(execFile);
const ODD = [
  'a b',
  "it's",
  '"q"',
  '$HOME `id` !! \\n *',
  'cr\r',
  'nl\n',
  '\ttab%s\\',
  '\u001b[2J',
  'bidi\u202e',
  'nb\u00a0sp',
  'é😀',
  '=x',
  '~',
  '#',
  '-x\r',
];

test('every word survives the renderer and a shell', async () => {
  for (const shell of ['sh', 'bash']) {
    const { stdout } = await run(shell, ['-c', escapedText(shellLine(['printf', '%s\\0', ...ODD, '']))]);
    assert.deepEqual(stdout.split('\0').slice(0, -1), [...ODD, '']);
  }
});

test('printed commands reach the same key, partition and cluster', { timeout: 120_000 }, async (context) => {
  const cluster = await startCluster(context, { nodes: 1, partitions: 2, isTls: true });
  const { tls = assert.fail() } = cluster.connectTls;
  const flags = { url: cluster.url, tlsCa: String(tls.ca), tlsCertificate: String(tls.certificate), tlsKey: String(tls.key) };
  const typed = ['--url', flags.url, '--tls-ca', flags.tlsCa, '--tls-certificate', flags.tlsCertificate, '--tls-key', flags.tlsKey];
  // If a command lost its URL, it would go here, and not to the default ports.
  const env = { PATH: `${dirname(await programInProcess(context))}:${process.env.PATH}`, LEDGERLINE_URL: 'lost' };
  const paste = async (text: string, pattern: RegExp): Promise<string> =>
    (await run('sh', ['-c', pattern.exec(text)?.[1] ?? assert.fail(text)], { env })).stdout;
  await using ledger = await Ledgerline.connect(cluster.url, { tls });

  await context.test('resolve, after an unknown outcome', async () => {
    const variables = {
      LEDGERLINE_URL: flags.url,
      LEDGERLINE_TLS_CA: flags.tlsCa,
      LEDGERLINE_TLS_CERTIFICATE: flags.tlsCertificate,
      LEDGERLINE_TLS_KEY: flags.tlsKey,
    };
    const keys = [...ODD, '-', '--', '--help', 'help', '-7', '007', 'nul\0', Uint8Array.of(0xff, 0xfe), undefined];
    for (const [at, named] of keys.entries()) {
      const { key, offset } = await ledger.submit({ type: 't', partition: 2, key: named, data: 'x' });
      const hint = at % 2 === 0 ? resolveHint(key, flags, {}) : resolveHint(key, {}, variables);
      assert.match(await paste(escapedText(hint), /resolve it with: (.*)$/), new RegExp(`^committed at offset ${offset}\\b`), hint);
    }
  });

  await context.test('get, after a reused key; tail, for an offset that is not committed yet', async () => {
    await ledger.submit({ type: 't', partition: 2, key: 'reused', data: 'the first' });
    const reused = await commandInProcess(['submit', 'the second', '--key', 'reused', '--partition', '2', ...typed]);
    assert.match(await paste(reused.err, /`(ledgerline get .*)`/), /the first/);
    const missing = await commandInProcess(['get', '999', '--partition', '2', ...typed]);
    assert.ok(missing.err.includes(`ledgerline tail --from 999 -f --partition 2 ${shellLine(typed)} waits`), missing.err);
  });

  await context.test('- is standard input', async () => {
    const submit = (input: string, ...args: string[]) => command(['submit', ...typed, '--key', 'piped', ...args], { input });
    assert.match((await submit('', '-')).err, /standard input is empty/);
    assert.equal((await submit('{"cents":100}', '-')).code, 0);
    assert.equal((await command(['submit', ...typed, '--deltas', '-'], { input: '[{"put":"a","value":"1"}]' })).code, 0);
    assert.equal((await commandInProcess(['submit', ...typed, '--', '-'])).code, 0);
    assert.match(
      (await commandInProcess(['tail', '--partition', '1', ...typed])).out,
      /\{"cents":100\} +key piped\n.*put a.*\n.*transaction {2}- {3}key/,
    );
  });

  await context.test('bytes that are not UTF-8 are refused', { skip: needs('Linux') }, async () => {
    const line = `${shellLine([process.execPath, MAIN, 'submit', 'x', ...typed])} --key "$(printf '\\377')"`;
    await assert.rejects(run('sh', ['-c', line]), { code: 2, stderr: /not valid UTF-8/ });
  });
});
