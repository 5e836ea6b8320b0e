// The parts that several messages share: hellos, refusals and keys.

import { DECLINE_REASONS } from './account-outcome.ts';
import {
  checked,
  codec,
  convert,
  type Field,
  group,
  message,
  named,
  nested,
  nonDefault,
  omitted,
  oneof,
  optional,
  type Table,
  unrolled,
  type ValueOf,
  type Values,
  type Variants,
} from './description.ts';
import { bool, byteString, bytes, enumeration, openEnumeration, string, uint32, uint64 } from './fields.ts';
import { v1 } from './generated.ts';
import { type ClientHello, DENIALS, type ServerHello, versionField } from './hello.ts';
import type { WireDecline } from './messages-accounts.ts';
import { MessageParts, tag, WIRE_BYTES, WireReader } from './wire.ts';

const REFUSAL_CODES = [
  undefined,
  'CONFLICT',
  'STALE',
  'SEEN_AHEAD',
  'VOID',
  'KEY_REUSED',
  'KEY_EXPIRED',
  'READ_LOCK_WITHOUT_SEEN',
  'TOO_LARGE',
  'TOO_MANY_LOCKS',
  'OVERLOADED',
  'NOT_LEADER',
  'LEADERSHIP_LOST',
  'SHUTTING_DOWN',
  'INVALID',
  'NO_SPACE',
  'COMPACTED',
  'TOO_LATE',
  'DECLINED',
  'NOT_FINALIZED',
  'ACCOUNTS_FULL',
  'FORBIDDEN',
  'WOULD_DECLINE',
] as const;

export const GENERATED_KEY_BYTES = 16;
export const KEY_BYTES_MAX = 64;
/** The maximum size of an encoded hello, normally under 300 bytes. It bounds the work of the generated decoder. */
const HELLO_BYTES_MAX = 16 * 1024;

const clientHello = unrolled<ClientHello>(
  message({ cluster: nonDefault(string), protocolMin: uint32, protocolMax: uint32, client: string }),
  {
    encode: (value) => ({
      cluster: value.cluster,
      protocolMin: uint32.encode(value.protocolMin, 'protocol_min'),
      protocolMax: uint32.encode(value.protocolMax, 'protocol_max'),
      client: value.client,
    }),
    decode: (wire) => ({
      cluster: string.decode(wire.cluster, 'cluster') || undefined,
      protocolMin: uint32.decode(wire.protocolMin, 'protocol_min'),
      protocolMax: uint32.decode(wire.protocolMax, 'protocol_max'),
      client: string.decode(wire.client, 'client'),
    }),
  },
);
export const clientHelloCodec = codec(v1, 'ClientHello', clientHello);
export const { encode: encodeClientHello, decode: decodeClientHello } = clientHelloCodec;

const version = convert(optional(string), { decode: (reported) => versionField(reported).version, encode: (own) => own });
const serverHelloFields: Field<ServerHello> = message({
  cluster: string,
  node: string,
  incarnation: string,
  protocol: uint32,
  version: omitted(version),
});
const serverHello = unrolled(serverHelloFields, {
  encode: (value) => ({
    cluster: value.cluster,
    node: value.node,
    incarnation: value.incarnation,
    protocol: uint32.encode(value.protocol, 'protocol'),
    version: value.version,
  }),
  decode: (wire) => {
    const hello: { -readonly [Name in keyof ServerHello]: ServerHello[Name] } = {
      cluster: string.decode(wire.cluster, 'cluster'),
      node: string.decode(wire.node, 'node'),
      incarnation: string.decode(wire.incarnation, 'incarnation'),
      protocol: uint32.decode(wire.protocol, 'protocol'),
    };
    const reported = version.decode(wire.version ?? undefined, 'version');
    if (reported !== undefined) hello.version = reported;
    return hello;
  },
});
export const serverHelloCodec = codec(v1, 'ServerHello', serverHello);
export const { encode: encodeServerHello, decode: decodeServerHello } = serverHelloCodec;

// Generic functions declare their return types, because the inferred declarations do not compile in a user's project.
type RequestTable<T> = { hello: Field<ValueOf<typeof clientHello> | undefined> } & T;
type ResponseTable<T> = { hello: Field<ValueOf<typeof serverHello> | undefined> } & T;
type AnswerTable<T> = { refused: typeof refused } & T;

/** A message from a client, which starts with its hello. */
export function request<T extends Table>(table: T): Field<Values<RequestTable<T>>> {
  return message<RequestTable<T>>({ hello: optional(clientHello), ...table });
}

/** A message from a node, which starts with its hello. */
export function response<T extends Table>(table: T): Field<Values<ResponseTable<T>>> {
  return message<ResponseTable<T>>({ hello: optional(serverHello), ...table });
}

/** Collects the occurrences of the `hello` field for a hand-written decoder. */
export function helloParts(): MessageParts {
  return new MessageParts('the hello', HELLO_BYTES_MAX);
}

const declineFields = message({
  reason: enumeration(DECLINE_REASONS, 'decline reason'),
  leg: uint32,
  account: byteString,
  exactReason: optional(openEnumeration(DECLINE_REASONS)),
  operation: omitted(optional(uint32)),
});
/** Clients of version 0.2.0 reject a reason that they do not know, so later reasons have a field of their own. */
export const decline = omitted(
  optional(
    convert(declineFields, {
      decode: ({ reason, exactReason, ...position }): WireDecline => ({ reason: exactReason ?? reason, ...position }),
      encode: (value) =>
        DECLINE_REASONS.indexOf(value.reason) > DECLINE_REASONS.indexOf('ALREADY_REVERSED')
          ? { ...value, reason: 'LIMIT_EXCEEDED' as const, exactReason: value.reason }
          : { ...value, exactReason: undefined },
    }),
  ),
);

const refusalFields = message({
  code: enumeration(REFUSAL_CODES, 'refusal code'),
  outcome: enumeration([undefined, 'none', 'unknown'], 'outcome'),
  lock: omitted(nonDefault(bytes)),
  offset: omitted(optional(uint64)),
  leader: omitted(nonDefault(string)),
  detail: omitted(nonDefault(string)),
  decline,
  duplicate: omitted(nonDefault(bool)),
  blockedBy: omitted(openEnumeration([undefined, 'read', 'order'])),
  denial: omitted(openEnumeration(DENIALS)),
});
/** A rejection with a code. The server's `Refusal` is assignable to it. */
export interface WireRefusal extends ValueOf<typeof refusalFields> {
  readonly kind: 'refused';
}
export type WireRefusalCode = WireRefusal['code'];
export const refused = named('refusal', refusalFields);
export const refusalCodec = codec(
  v1,
  'Refusal',
  convert(refusalFields, { decode: (fields): WireRefusal => ({ kind: 'refused', ...fields }), encode: (refusal) => refusal }),
);
export const { encode: encodeRefusal, decode: decodeRefusal } = refusalCodec;

/** The result of a call: one of `variants`, or a refusal. */
export function answer<T extends Table>(variants: T, missing = 'the result is missing'): Field<Variants<AnswerTable<T>>> {
  return oneof<AnswerTable<T>>({ refused, ...variants }, missing);
}

const generatedKey = checked(bytes, ({ length }) =>
  length === GENERATED_KEY_BYTES ? undefined : `a generated key has ${GENERATED_KEY_BYTES} bytes`,
);
const namedKey = checked(bytes, ({ length }) =>
  length >= 1 && length <= KEY_BYTES_MAX ? undefined : `a named key has 1 to ${KEY_BYTES_MAX} bytes`,
);
export const key = nested(
  oneof(
    { generated: group({ bytes: named('generated', generatedKey) }), named: group({ bytes: named('named', namedKey) }) },
    'the key is missing',
  ),
) as Field<{ readonly kind: 'generated' | 'named'; readonly bytes: Uint8Array }>;

/**
 * Whether field 1 occurs more than `countMax` times in all occurrences of the fields `queryTags` together. It runs
 * before the generated decoder, which would allocate every element. Throws WireError.
 */
export function hasMoreElements(encoded: Uint8Array, queryTags: readonly number[], countMax: number): boolean {
  let count = 0;
  for (const reader = new WireReader(encoded); !reader.isAtEnd; ) {
    const fieldTag = reader.varint();
    if (!queryTags.includes(fieldTag)) {
      reader.skip(fieldTag);
      continue;
    }
    for (const query = reader.field(); !query.isAtEnd; ) {
      const innerTag = query.varint();
      if (innerTag === tag(1, WIRE_BYTES) && ++count > countMax) return true;
      query.skip(innerTag);
    }
  }
  return false;
}
