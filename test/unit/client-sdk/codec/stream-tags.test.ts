// The tags of the hand-written codecs have exactly the fields of client.proto, with their numbers and wire types.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import protobuf from 'protobufjs';
import * as tags from '#client-sdk/dist/protocol/stream-tags.js';
import { tag, WIRE_BYTES } from '#protocol';

const MESSAGES: Record<keyof typeof tags, string> = {
  SUBMIT_REQUEST: 'SubmitRequest',
  TRACE_CONTEXT: 'TraceContext',
  SUBMIT_RESPONSE: 'SubmitResponse',
  RESULT: 'Result',
  ENTRY_PLACE: 'EntryPlace',
  COMMITTED_RUN: 'CommittedRun',
  TAIL_REQUEST: 'TailRequest',
  TAIL_MESSAGE: 'TailMessage',
  TAIL_BATCH: 'TailBatch',
  SELECTION: 'Selection',
  TAIL_BATCH_ASSET: 'TailBatch.Asset',
  TAIL_BATCH_SCOPE: 'TailBatch.Scope',
};

/** The wire types of the scalars that can be packed. Strings, bytes and messages are length-delimited. */
const WIRE_TYPES: Readonly<Record<string, number>> = protobuf.types.packed;

function declaredTags({ fieldsArray }: protobuf.Type): Record<string, number> {
  const declared: Record<string, number> = {};
  for (const { name, id, type, repeated } of fieldsArray) {
    const wireType = WIRE_TYPES[type] ?? WIRE_BYTES;
    declared[name] = tag(id, repeated ? WIRE_BYTES : wireType);
    if (repeated && wireType !== WIRE_BYTES) declared[`${name}Unpacked`] = tag(id, wireType);
  }
  return declared;
}

test('the tags of the streams agree with client.proto', () => {
  const schema = protobuf.loadSync('client-sdk/client.proto');
  const declared = Object.entries(MESSAGES).map(([name, message]) => [name, declaredTags(schema.lookupType(message))]);
  assert.deepEqual({ ...tags }, Object.fromEntries(declared));
});

test('every tag fits in the single byte that the encoders write', () => {
  for (const fields of Object.values(tags)) for (const [name, value] of Object.entries(fields)) assert.ok(value < 0x80, name);
});
