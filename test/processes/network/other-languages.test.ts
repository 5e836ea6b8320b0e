// Checks the protocol against independent implementations: Google's protobuf for Python, and the Python code of
// docs/reference/encodings.md.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import fc from 'fast-check';
import { Random } from '../../../cmd/shared/random.ts';
import { parseEnvelope } from '../../support/parse-envelope.ts';
import { needs, SYSTEM_PYTHON } from '../../support/prerequisites.ts';
import { PYTHON_REQUEST_HASH, REQUEST_VECTORS } from '../../support/protocol-page.ts';
import { reencode } from '../../support/reencode.ts';
import { decodeSubmitRequest } from '../../support/submit-request.ts';
import { admissibleTransaction } from '../../unit/client-sdk/codec/arbitraries.ts';

/** Runs `code`, then prints `expression` for each `line`. */
function python(code: string, options: { expression: string; lines: readonly string[]; cwd?: string; interpreter?: string }): string[] {
  const program = `${code}\nimport sys\nfor line in sys.stdin: print(${options.expression})`;
  const input = options.lines.join('\n');
  return execFileSync(options.interpreter ?? 'python3', ['-c', program], { input, cwd: options.cwd, encoding: 'utf8' })
    .trim()
    .split('\n');
}

test("the leader reads a re-encoded transaction as Google's protobuf does", { skip: needs('protoc', 'protobuf for Python') }, (t) => {
  const cwd = mkdtempSync(join(tmpdir(), 'ledgerline-protobuf-'));
  t.after(() => rmSync(cwd, { recursive: true }));
  execFileSync('protoc', ['-I', 'client-sdk', `--python_out=${cwd}`, 'client.proto']);
  const requests = fc.sample(admissibleTransaction, 200).map((bytes, seed) => reencode('SubmitRequest', bytes, new Random(seed)));
  const logged = requests.map((request) => {
    const submitted = decodeSubmitRequest(request).transactions[0] ?? assert.fail();
    return Buffer.from(parseEnvelope(submitted, { transactionBytesMax: 10_000, locksMax: 8 }).bytes).toString('hex');
  });
  const expression = 'Request(transactions=Request.FromString(bytes.fromhex(line)).transactions).SerializeToString().hex()';
  const lines = requests.map((request) => request.toString('hex'));
  assert.deepEqual(
    logged,
    python('from client_pb2 import SubmitRequest as Request', { expression, lines, cwd, interpreter: SYSTEM_PYTHON }),
  );
});

test('the Python code of docs/reference/encodings.md computes the request hashes of its test vectors', { skip: needs('Python') }, () => {
  const lines = REQUEST_VECTORS.map(({ json }) => json);
  const expected = REQUEST_VECTORS.map(({ hash }) => hash);
  assert.deepEqual(python(PYTHON_REQUEST_HASH, { expression: 'request_hash(json.loads(line))', lines }), expected);
});
