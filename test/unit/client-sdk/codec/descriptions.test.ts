// Every message description has exactly the fields of its message in client.proto, with their types and enum values.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import protobuf from 'protobufjs';
import * as protocol from '#protocol';

const PROTO = readFileSync('client-sdk/client.proto', 'utf8');
const CODECS = Object.entries<unknown>(protocol).flatMap(([name, value]) =>
  name.endsWith('Codec') ? [value as protocol.Codec<never>] : [],
);

function differences(shape: protocol.Shape | undefined, field: protobuf.Field | undefined, path: string): string[] {
  if (shape === undefined || field === undefined) return [`${path} is only in ${field ? 'client.proto' : 'the description'}`];
  const element = typeof shape === 'object' && 'repeated' in shape ? shape.repeated : shape;
  if (field.repeated !== (element !== shape)) return [`${path} is repeated on one side only`];
  const type = field.resolvedType;
  if (type instanceof protobuf.Type) return messageDifferences(element, type, path);
  if (type === null) return element === field.type ? [] : [`${path} has the type ${field.type}`];
  const values = typeof element === 'object' && 'values' in element ? element.values : [];
  const fits = (value: unknown, number: number): boolean =>
    typeof value !== 'string' || (type.valuesById[number] ?? '').endsWith(`_${value.replace(/-|(?<=[a-z])(?=[A-Z])/g, '_').toUpperCase()}`);
  return values.length === Object.keys(type.values).length && values.every(fits) ? [] : [`${path} has other enum values`];
}

function messageDifferences(shape: protocol.Shape, type: protobuf.Type, path: string): string[] {
  if (typeof shape === 'string' || !('fields' in shape)) return [`${path} is a message`];
  const names = new Set([...Object.keys(shape.fields), ...Object.keys(type.fields)]);
  return [...names].flatMap((name) => differences(shape.fields[name], type.fields[name], `${path}.${name}`));
}

function differencesFrom(proto: string): string[] {
  const root = protobuf.parse(proto).root.resolveAll();
  return CODECS.flatMap(({ name, shape }) => messageDifferences(shape, root.lookupType(name), name));
}

test('the descriptions agree with client.proto', () => {
  assert.deepEqual(differencesFrom(PROTO), []);
});

test('every call except the streams of transactions has descriptions of both its messages', () => {
  const methods = protobuf.parse(PROTO).root.lookupService('Ledger').methodsArray;
  const names = methods.filter(({ name }) => !/^(Submit|Tail)/.test(name)).flatMap((method) => [method.requestType, method.responseType]);
  // These two share the description of TakeSnapshotRequest.
  assert.deepEqual(
    names.filter((name) => !CODECS.some((codec) => codec.name === name)),
    ['ListSnapshotsRequest', 'VerifySnapshotsRequest'],
  );
});

test('a planted difference in client.proto is detected', () => {
  for (const [from, to, found] of [
    ['uint64 named_keys = 10;', 'uint64 named_keys = 10; bool planted = 11;', /planted is only in client.proto/],
    ['uint64 named_keys = 10;', '', /namedKeys is only in the description/],
    ['uint64 named_keys', 'uint32 named_keys', /namedKeys has the type uint32/],
    ['uint64 named_keys', 'repeated uint64 named_keys', /namedKeys is repeated/],
    ['ROLE_LEADER = 4', 'ROLE_LEADER = 5', /role has other enum values/],
  ] as const)
    assert.match(differencesFrom(PROTO.replace(from, to)).join('\n'), found);
});
