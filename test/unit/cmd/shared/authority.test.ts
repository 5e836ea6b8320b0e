// Nodes accept the certificates of `ledgerline certs`, including during a CA rotation.
import assert from 'node:assert/strict';
import { readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { loadTls } from '@ledgerline/client/internal';
import { runCommandLine } from '../../../../cmd/cli/command-line.ts';
import { RevokedList } from '../../../../cmd/shared/revoked-list.ts';
import { ownFault } from '../../../../rpc/tls/own-handshake.ts';
import { temporaryDirectory } from '../../../support/processes.ts';

type Certs = (line: string) => Promise<string>;

/** Provides a function that runs `ledgerline certs` and returns its exit status and output. */
async function certsIn(t: TestContext): Promise<{ readonly certs: Certs; readonly at: (name: string) => string }> {
  const directory = await temporaryDirectory(t);
  const at = (name: string): string => join(directory, name);
  const certs: Certs = async (line) => {
    let printed = '';
    const say = (text: string): void => {
      printed += text;
    };
    const args = ['certs', ...line.split(' ').map((word) => (word.includes('/') ? at(word) : word))];
    const signal = new AbortController().signal;
    const exit = await runCommandLine(args, { env: {}, streams: { out: say, err: say }, signal, isTerminal: false });
    return `${exit} ${printed}`;
  };
  return { certs, at };
}

// OpenSSL tries only the first of two CAs with the same name, so their names must differ.
test('certificates of an old and a new CA are both accepted, in either order', async (t) => {
  const { certs, at } = await certsIn(t);
  for (const dir of ['./old', './new']) {
    await certs(`init --dir ${dir}`);
    assert.match(await certs(`issue n1 --role node --dir ${dir}`), /^0 .*n1 +ledgerline-node +89/s);
  }
  const [old, next] = await Promise.all(['old', 'new'].map((dir) => readFile(at(`${dir}/ca.crt`), 'utf8')));
  for (const both of [`${old}${next}`, `${next}${old}`]) {
    for (const dir of ['old', 'new']) {
      const files = await loadTls({ ca: both, certificate: at(`${dir}/n1.crt`), key: at(`${dir}/n1.key`) });
      assert.equal(await ownFault(files), undefined, dir);
    }
  }
  const wrong = await loadTls({ ca: at('old/ca.crt'), certificate: at('new/n1.crt'), key: at('new/n1.key') });
  assert.match((await ownFault(wrong)) ?? '', /^the certificate is from a CA that this node does not trust/);
  await writeFile(at('both.crt'), `${old}${next}`);
  assert.equal((await certs('show ./both.crt')).match(/ledgerline authority/g)?.length, 2);
});

test('a byte-order mark and CRLF are accepted, and UTF-16 is refused with its remedy', async (t) => {
  const { certs, at } = await certsIn(t);
  await certs('init n1 --dir ./ca');
  const texts = new Map<string, string>();
  for (const name of ['ca.crt', 'n1.crt', 'n1.key', 'crl.pem']) {
    texts.set(name, `\ufeff${(await readFile(at(`ca/${name}`), 'utf8')).replaceAll('\n', '\r\n')}`);
    await writeFile(at(name), texts.get(name) ?? '');
  }
  const load = async () => {
    const files = await loadTls({ ca: at('ca.crt'), certificate: at('n1.crt'), key: at('n1.key') });
    await RevokedList.open(at('crl.pem'), { ca: String(files.ca), changed: () => undefined, failed: () => undefined });
    return files;
  };
  assert.equal(await ownFault(await load()), undefined);
  assert.match(await certs('show ./n1.crt'), /^0 .*ledgerline-node/s);
  for (const [name, text] of texts) {
    await writeFile(at(name), text, 'utf16le');
    await assert.rejects(load(), new RegExp(`${name}: it is not UTF-8: save the file as UTF-8`));
    await writeFile(at(name), text);
  }
});

// Otherwise the command would issue certificates that no node accepts.
test('a CA signs only with its own key', async (t) => {
  const { certs, at } = await certsIn(t);
  for (const dir of ['./a', './b']) await certs(`init --dir ${dir}`);
  await rename(at('b/ca.key'), at('a/ca.key'));
  assert.match(await certs('issue n1 --role node --dir ./a'), /^1 .*ca\.key does not match ca\.crt/s);
});

test('a certificate expires no later than its CA, and a missing one cannot be renewed', async (t) => {
  const { certs } = await certsIn(t);
  await certs('init --dir ./a');
  t.mock.timers.enable({ apis: ['Date'], now: Date.now() + 3_600 * 86_400_000 });
  assert.match(await certs('issue n1 --role node --dir ./a'), /^0 .*n1 +ledgerline-node +49/s);
  assert.match(await certs('renew n2 --dir ./a'), /^2 .*n2\.crt cannot be read/s);
});
