// Generates code from the served /openapi.json with standard generators, compiles a program against it, and makes a
// payment with several operations, a declined one and a batch.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { promisify } from 'node:util';
import { memoryLedger } from '../../../cmd/testkit/index.ts';
import { generatorModules, needs } from '../../support/prerequisites.ts';
import { temporaryDirectory } from '../../support/processes.ts';
import { serveApi } from '../../unit/rpc/http/served-api.ts';

const execute = promisify(execFile);
/** With an empty build cache, Go first compiles its standard library. */
const RUN_MS = 360_000;
/** Go must not download modules or toolchains. The flags are those of the quickstarts, which share its build cache. */
const GO = { GOTOOLCHAIN: 'local', GOPROXY: 'off', CGO_ENABLED: '0', GOFLAGS: "'-gcflags=all=-N -l -dwarf=false'" };
/** The balance of the shop, the reason and index of the decline, and whether the transfer of the batch was made. */
const EXPECTED = '1455 CONDITION_FAILED 1 true\n';

const TYPESCRIPT = `
import createClient from 'openapi-fetch';
import type { components, paths } from './api.js';

const client = createClient<paths>({ baseUrl: 'BASE_URL' });
const submit = (key: string, operations: components['schemas']['Operation'][]) =>
  client.POST('/v1/transactions', { params: { header: { 'Idempotency-Key': key } }, body: { type: 'clearing.v1', operations } });

const fee = { transfer: { from: 'shop', to: 'fees', amount: '45' } };
const { data } = await submit('clearing', [{ capture: { hold: 'auth', amount: '1500', excess: 'checked' } }, fee]);
const { error } = await submit('declined', [fee, { require: { account: 'shop', balance: { eq: '0' } } }]);
const batch = await client.POST('/v1/transfer-batches', { body: { transfers: [{ key: 'item', ...fee.transfer }] } });
console.log([data?.balances?.shop, error?.reason, error?.operation, batch.data?.results[0]?.ok].join(' '));

// The generated types describe each operation, so they reject a misspelled field.
type Accepts<Given> = Given extends components['schemas']['Operation'] ? true : false;
export const accepted: [Accepts<{ capture: { hold: 'auth' } }>, Accepts<{ capture: { hodl: 'auth' } }>] = [true, false];
`;

const GO_PROGRAM = `package main

import ("bytes"; "encoding/json"; "fmt"; "net/http")

func ref[T any](value T) *T { return &value }

func must[T any](value T, err error) T {
	if err != nil { panic(err) }
	return value
}

func post[Result any](path, key string, body any) (result Result) {
	request := must(http.NewRequest("POST", "BASE_URL"+path, bytes.NewReader(must(json.Marshal(body)))))
	request.Header = http.Header{"Content-Type": {"application/json"}, "Idempotency-Key": {key}}
	must(0, json.NewDecoder(must(http.DefaultClient.Do(request)).Body).Decode(&result))
	return result
}

func main() {
	fee := Operation{Transfer: &TransferOperation{From: ref("shop"), To: ref("fees"), Amount: ref("45")}}
	capture := Operation{Capture: &CaptureOperation{Hold: "auth", Amount: ref("1500"), Excess: ref(Checked)}}
	condition := Operation{Require: &RequireOperation{Account: "shop", Balance: &AmountBounds{Eq: ref("0")}}}
	receipt := post[Receipt]("/v1/transactions", "clearing", TransactionRequest{Type: "clearing.v1", Operations: []Operation{capture, fee}})
	problem := post[Problem]("/v1/transactions", "declined", TransactionRequest{Type: "clearing.v1", Operations: []Operation{fee, condition}})
	item := BatchTransfer{Key: "item", From: ref("shop"), To: ref("fees"), Amount: ref("45")}
	batch := post[TransferBatch]("/v1/transfer-batches", "", TransferBatchRequest{Transfers: []BatchTransfer{item}})
	fmt.Println(receipt.Balances["shop"], *problem.Reason, *problem.Operation, batch.Results[0].Ok)
}
`;

/** Serves a ledger with one open hold. */
async function setUp(context: TestContext) {
  const memory = await memoryLedger();
  const api = await serveApi(memory);
  context.after(() => api.close().then(() => memory.close()));
  const accounts = memory.ledger.accounts();
  await accounts.open([{ id: 'card', asset: 'X', min: null }, ...['shop', 'fees'].map((id) => ({ id, asset: 'X' }))]);
  await accounts.hold({ key: 'auth', from: 'card', to: 'shop', amount: 1_200n });
  const cwd = await temporaryDirectory(context);
  const options = { cwd, env: { ...process.env, ...GO, no_proxy: '127.0.0.1' }, timeout: RUN_MS };
  return { api, accounts, url: `http://127.0.0.1:${api.port}`, at: (file: string) => join(cwd, file), options };
}

test('a client from openapi-typescript and openapi-fetch pays with several operations', {
  skip: needs('openapi-typescript'),
}, async (t) => {
  const { accounts, url, at, options } = await setUp(t);
  await symlink(generatorModules(), at('node_modules'));
  await writeFile(at('pay.mts'), TYPESCRIPT.replace('BASE_URL', url));
  await execute('openapi-typescript', [`${url}/openapi.json`, '--output', 'api.ts'], options);
  const flags = ['--strict', '--module', 'nodenext', '--target', 'es2022', '--skipLibCheck'];
  await execute(process.execPath, ['node_modules/typescript/bin/tsc', ...flags, 'pay.mts'], options).catch(({ stdout }) =>
    assert.fail(stdout),
  );
  assert.equal((await execute(process.execPath, ['pay.mjs'], options)).stdout, EXPECTED);
  assert.equal((await accounts.get('fees'))?.balance, 90n);
});

test('a Go program with types from quicktype pays with several operations', { skip: needs('quicktype', 'Go') }, async (t) => {
  const { api, accounts, url, at, options } = await setUp(t);
  await writeFile(at('openapi.json'), (await api.get('/openapi.json')).text);
  await writeFile(at('pay.go'), GO_PROGRAM.replace('BASE_URL', url));
  // With the final slash, quicktype generates one type for each component.
  await execute('quicktype', ['--src-lang', 'schema', '--out', 'api.go', 'openapi.json#/components/schemas/'], options);
  assert.equal((await execute('go', ['run', 'pay.go', 'api.go'], options)).stdout, EXPECTED);
  assert.equal((await accounts.get('fees'))?.balance, 90n);
});
