// This build reads and writes the same bytes as the codec of the last release. The messages are generated from the
// release's own client.proto with a fixed seed, and include invalid ones.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import fc from 'fast-check';
import protobuf from 'protobufjs';
import * as protocol from '#protocol';
import * as submitCodec from '../../../../rpc/protocol/submit-codec.ts';
import { SubmitOneResponder, submitRequestOf } from '../../../../rpc/protocol/submit-one-codec.ts';
import * as tailCodec from '../../../../rpc/protocol/tail-codec.ts';
import { needs } from '../../../support/prerequisites.ts';
import { LAST_RELEASE, releasedProtocol } from '../../../support/released.ts';
import { decodeSubmitRequest } from '../../../support/submit-request.ts';
import { bytes, key, maybe, record, text, transaction, uint, uint32 } from './arbitraries.ts';

const current = { ...protocol, ...submitCodec, ...tailCodec, decodeSubmitRequest };
const SAMPLES = { seed: 1, numRuns: 150 };
type Fields = Readonly<Record<string, unknown>>;
/** The fields that the last release lacks, each with the value that this build decodes if it is not set. */
const ADDED_FIELDS: Fields = { earlier: [], budget: undefined, budgetGroups: undefined, budgetUsed: undefined };

/** Deletes the added fields from a decoded value, unless they are set, which no message of a release can cause. */
function deleteAddedFields<T>(value: T, added: Fields): T {
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return value;
  for (const [name, field] of Object.entries(value)) {
    if (Object.hasOwn(added, name) && isDeepStrictEqual(field, added[name])) Reflect.deleteProperty(value, name);
    else deleteAddedFields(field, added);
  }
  return value;
}

/** Mostly values that pass validation, so that deeply nested messages are often valid as a whole. */
function mostly(usual: fc.Arbitrary<unknown>, rare: fc.Arbitrary<unknown>): fc.Arbitrary<unknown> {
  return fc.oneof({ arbitrary: usual, weight: 12 }, { arbitrary: rare, weight: 1 });
}

function valuesOf({ resolvedType: type, type: scalar, name }: protobuf.Field): fc.Arbitrary<unknown> {
  if (type instanceof protobuf.Type) return messagesOf(type);
  if (type !== null) return mostly(fc.constantFrom(...Object.values(type.values).slice(1)), fc.constant(99));
  if (scalar === 'bool') return fc.boolean();
  if (scalar === 'uint32') return fc.oneof(fc.nat(3), uint32);
  if (scalar === 'uint64') return mostly(uint, fc.constant(2 ** 60));
  if (scalar === 'string') return mostly(fc.nat().map(String), text);
  return mostly(name === 'generated' ? bytes(16, 16) : bytes(32, 32), bytes(0, 3));
}

function messagesOf(type: protobuf.Type): fc.Arbitrary<object> {
  const fields = type.fieldsArray.map((field) => {
    const value = field.repeated ? fc.array(valuesOf(field), { maxLength: 2 }) : valuesOf(field);
    return [field.name, field.partOf ? fc.option(value, { freq: 2 }) : mostly(value, fc.constant(null))];
  });
  return fc.record(Object.fromEntries(fields));
}

function call(codec: object, name: string, input: unknown): unknown {
  return (Reflect.get(codec, name) as (input: unknown) => unknown)(input);
}

function attempt(codec: object, name: string, input: unknown): { readonly value?: unknown; readonly error?: string } {
  try {
    return { value: call(codec, name, input) };
  } catch (error) {
    // Only the class: a message with several faults may be rejected for any of them.
    return { error: (error as Error).name };
  }
}

function compareMessage(codecs: { readonly own: object; readonly released: object }, type: protobuf.Type): void {
  const { own, released } = codecs;
  const name = /^(Take|List|Verify)Snapshots?Request$/.test(type.name) ? 'PartitionRequest' : type.name;
  const [encode, decode] = [`encode${name}`, `decode${name}`];
  let compared = 0;
  for (const fields of fc.sample(messagesOf(type), SAMPLES)) {
    const input = Buffer.from(type.encode(fields).finish());
    const theirs = attempt(released, decode, input);
    assert.deepEqual(deleteAddedFields(attempt(own, decode, input), ADDED_FIELDS), theirs, `${name} decodes differently`);
    if (theirs.error !== undefined) continue;
    const sent = call(released, encode, theirs.value);
    const resent = call(own, encode, call(own, decode, sent));
    assert.deepEqual(call(released, decode, resent), call(released, decode, sent), `${name} is read differently`);
    assert.deepEqual(resent, sent, `${name} has other bytes`);
    compared++;
  }
  assert.ok(compared >= 5, `${name} has only ${compared} valid samples`);
}

test('every message has the same bytes as in the last release', { skip: needs('the release history') }, async () => {
  const released = await releasedProtocol(LAST_RELEASE);
  const { root } = protobuf.parse(released.proto);
  // A node translates SubmitOne to the messages of Submit. The next two tests compare the translation.
  const methods = root
    .resolveAll()
    .lookupService('Ledger')
    .methodsArray.filter(({ name }) => name !== 'SubmitOne');
  for (const name of methods.flatMap((method) => [method.requestType, method.responseType]))
    compareMessage({ own: current, released: released.codec }, root.lookupType(name));
  for (const fields of fc.sample(transaction, SAMPLES))
    assert.deepEqual(current.encodeTransaction(fields), call(released.codec, 'encodeTransaction', fields));
});

/** The codec of the last release, and encoded samples of one of its messages. */
async function submitOneSamples(name: string): Promise<{ readonly codec: object; readonly inputs: readonly Buffer[] }> {
  const { codec, proto } = await releasedProtocol(LAST_RELEASE);
  const type = protobuf.parse(proto).root.resolveAll().lookupType(name);
  return { codec, inputs: fc.sample(messagesOf(type), SAMPLES).map((fields) => Buffer.from(type.encode(fields).finish())) };
}

test('a SubmitOneRequest becomes the same SubmitRequest as in the last release', { skip: needs('the release history') }, async () => {
  const { codec, inputs } = await submitOneSamples('SubmitOneRequest');
  const translate = (side: object) => inputs.map((input) => attempt(side, 'submitRequestOf', input));
  const theirs = translate(codec);
  assert.deepEqual(translate({ submitRequestOf }), theirs);
  assert.deepEqual(new Set(theirs.map(({ error }) => error)), new Set([undefined, 'WireError']));
});

test('SubmitResponses become the same SubmitOneResponses as in the last release', { skip: needs('the release history') }, async () => {
  const { codec, inputs } = await submitOneSamples('SubmitResponse');
  // The input is the node's own output, so it is always valid.
  const valid = inputs.filter((input) => attempt(codec, 'decodeSubmitResponse', input).error === undefined);
  const translate = (Responder: typeof SubmitOneResponder) => {
    const responder = new Responder((node) => (node.length % 2 === 0 ? `${node}:7100` : undefined));
    return valid.map((input) => responder.add(input));
  };
  const theirs = translate(Reflect.get(codec, 'SubmitOneResponder'));
  assert.deepEqual(translate(SubmitOneResponder), theirs);
  assert.ok(theirs.filter((response) => response !== undefined).length >= 5, 'too few samples have a result');
});

const id = text.map(current.byteStringOf);
const amount = fc.bigInt(1n, 2n ** 127n);
const limit = fc.option(fc.bigInt(-(2n ** 127n), 2n ** 127n));
const metadata = fc.constantFrom('', '{"a":1}');
const kind = <const Kind>(name: Kind) => fc.constant(name);
const status = fc.constantFrom('open' as const, 'frozen' as const, 'closed' as const);
const operation: fc.Arbitrary<protocol.WireAccountOperation> = fc.oneof(
  record({ kind: kind('leg'), from: id, to: id, amount, upTo: fc.boolean() }),
  record({ kind: kind('open'), id, asset: id, min: limit, max: limit, metadata }),
  record({ kind: kind('update'), id, min: maybe(limit), max: maybe(limit), status: maybe(status), metadata: maybe(metadata) }),
  record({ kind: kind('hold'), hold: id, from: id, to: id, amount, expiresInMs: maybe(uint) }),
  record({ kind: kind('capture'), hold: id, amount: maybe(amount), keepRest: fc.boolean() }),
  record({ kind: kind('release'), hold: id }),
  record({ kind: kind('reverse'), of: key }),
);

test('transactions with account operations have the same bytes as in the last release', {
  skip: needs('the release history'),
}, async () => {
  const released = await releasedProtocol(LAST_RELEASE);
  for (const [fields, accountOperations] of fc.sample(
    fc.tuple(transaction, fc.array(operation, { minLength: 1, maxLength: 4 })),
    SAMPLES,
  )) {
    const input = { ...fields, accountOperations };
    assert.deepEqual(current.encodeTransaction(input), call(released.codec, 'encodeTransaction', input));
  }
});

test('loading a release does not replace the messages of this build', { skip: needs('the release history') }, async () => {
  await releasedProtocol(LAST_RELEASE);
  const query = { kind: 'transaction', key: { kind: 'named', bytes: Buffer.from('k') } } as const;
  const request = current.encodeReadAccountsRequest({ hello: undefined, partition: 1, timeoutMs: 1, query });
  assert.deepEqual(current.decodeReadAccountsRequest(request).query, query);
});

test('a planted difference in an encoder is detected', { skip: needs('the release history') }, async () => {
  const released = await releasedProtocol(LAST_RELEASE);
  const type = protobuf.parse(released.proto).root.resolveAll().lookupType('DigestAtRequest');
  const encodeDigestAtRequest = (request: protocol.DigestAtRequest) =>
    Buffer.concat([current.encodeDigestAtRequest(request), Buffer.of(0x78, 0)]);
  const own = { ...current, encodeDigestAtRequest };
  assert.throws(() => compareMessage({ own, released: released.codec }, type), /DigestAtRequest has other bytes/);
});
