// Every described field of every account operation, from the SDK's argument to the parsed operation. The cases follow
// from the description, so a new field is covered without a change here.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as codec from '@ledgerline/client/internal';
import { singleOperation, transferOperations } from '#client-sdk/dist/src/submit/account-input.js';
import { ledgerline } from '#client-sdk/gen/client.js';
import { operationShape } from '../../../../rpc/http/operation-schemas.ts';
import { shortDigest } from '../../../../rpc/protocol/digests.ts';
import { EnvelopeError, envelopeKey } from '../../../../rpc/protocol/envelope.ts';
import { parseEnvelope } from '../../../support/parse-envelope.ts';

const { SubmitRequest } = ledgerline.client.v1;
const LIMITS = { transactionBytesMax: 1024, locksMax: 0 };
const PLAIN_LEG_FIELDS = ['from', 'to', 'amount', 'upTo'];

/** A value that is not the default: as an argument, in the generated message, and in the parsed operation. */
function sampleOf(name: string, field: codec.FieldDescription): readonly [given: unknown, message: unknown, parsed: unknown] {
  switch (field.type) {
    case 'accountId':
    case 'asset':
    case 'name':
      return [name, name, name];
    case 'tagNames':
      return [[name], [name], [name]];
    case 'names':
    case 'patterns':
      return [
        [name, 'a:*'],
        [name, 'a:*'],
        [name, 'a:*'],
      ];
    case 'holdId':
      return [name, name, { id: name, digest: shortDigest(Buffer.from(name)) }];
    case 'metadata':
      return [{ a: 1 }, '{"a":1}', '{"a":1}'];
    case 'amount':
    case 'limit':
      return ['7', '7', 7n];
    case 'amounts':
      return [
        ['0', '7'],
        ['0', '7'],
        [0n, 7n],
      ];
    case 'sources': {
      const account = 'a'.repeat(256);
      const sources = [
        { account, atMost: '0' },
        { account: 'b', keep: '-7' },
      ];
      return [
        sources,
        sources,
        [
          { account, atMost: 0n, keep: undefined },
          { account: 'b', atMost: undefined, keep: -7n },
        ],
      ];
    }
    case 'signedAmount':
      return ['-7', '-7', -7n];
    case 'bounds':
      return [
        { eq: '0', lte: '-7' },
        { eq: '0', lte: '-7' },
        { eq: 0n, gte: undefined, lte: -7n },
      ];
    case 'budget': {
      const budget = { day: '0', month: '7', timeZone: 'Asia/Tokyo' };
      return [budget, budget, { day: 0n, month: 7n, timeZone: 'Asia/Tokyo' }];
    }
    case 'groups': {
      const accounts = ['a'.repeat(256), 'b'];
      return [accounts, { accounts }, accounts];
    }
    case 'flag':
      return [true, true, true];
    case 'count':
    case 'duration':
      return [300, 300, 300];
    case 'time':
      return [new Date(-300), -300, -300];
    case 'enum': {
      const [first] = Object.keys(field.enumeration.values);
      return [first, 1, first];
    }
    case 'key':
      return [
        name,
        { named: Buffer.from(name) },
        { ...envelopeKey({ kind: 'named', bytes: Buffer.from(name) }), bytes: Buffer.from(name) },
      ];
  }
}

function submitted(kind: codec.OperationKind, input: object): Buffer {
  const accountOperations = kind === 'leg' ? transferOperations(input as never) : singleOperation(kind, input);
  const key = { kind: 'named', bytes: Buffer.from('k') } as const;
  return codec.encodeTransaction({ type: 't', header: 0, locks: [], key, seen: undefined, data: Buffer.alloc(0), accountOperations });
}

for (const kind of Object.keys(codec.OPERATIONS) as codec.OperationKind[]) {
  const fields = Object.entries(codec.OPERATIONS[kind].fields);
  for (const [name, field] of fields) {
    const present = fields.filter(
      ([other, description]) =>
        other === name ||
        other === 'keyPrefix' ||
        (name === 'atLeast' && other === 'upTo') ||
        (codec.isRequired(description) && description.replacedBy !== name),
    );
    const sample = (form: 0 | 1) => Object.fromEntries(present.map((entry) => [entry[0], sampleOf(...entry)[form]]));

    test(`\`${name}\` of ${kind} passes the HTTP schema, is encoded as client.proto declares it, and is parsed`, () => {
      const [given, , parsed] = sampleOf(name, field);
      assert.deepEqual(operationShape<Record<string, unknown>>(kind)[name]?.parse(given instanceof Date ? given.toJSON() : given), given);
      const bytes = submitted(kind, sample(0));
      const transaction = { type: 't', namedKey: Buffer.from('k'), accountOperations: [{ [kind]: sample(1) }] };
      assert.deepEqual(bytes, Buffer.from(SubmitRequest.encode({ transactions: [transaction] }).finish()));
      const { operations, transfer } = parseEnvelope(bytes, LIMITS).accounts ?? assert.fail();
      assert.deepEqual(Reflect.get(operations[0] ?? assert.fail(), field.property ?? name), parsed);
      assert.equal(transfer !== undefined, kind === 'leg' && PLAIN_LEG_FIELDS.includes(name));
    });
  }
}

test('the fast parser declines a leg with any other field', () => {
  const leg = Buffer.from('0a01611201621a0135', 'hex');
  const parse = (rest: readonly number[]) => {
    const size = leg.length + rest.length;
    const head = [0x7a, size + 10, ...Buffer.from('0a01742a016b', 'hex'), 0x52, size + 2, 0x0a, size];
    return parseEnvelope(Buffer.from([...head, ...leg, ...rest]), LIMITS).accounts?.transfer;
  };
  for (const upTo of [[], [0x20, 1]]) {
    assert.notEqual(parse(upTo), undefined);
    for (let number = 5; number <= 15; number++) {
      for (const other of [
        [number * 8, 1],
        [number * 8 + 2, 0],
        [number * 8 + 2, 1, 0x31],
      ]) {
        let packed: unknown;
        try {
          packed = parse([...upTo, ...other]);
        } catch (error) {
          assert.ok(error instanceof EnvelopeError && error.message.startsWith('account operation 0: '), String(error));
        }
        // An empty `at_least` is absent, unless it would lift the limit of `up_to`. The leader must then refuse it.
        const isEmptyAtLeast = number === codec.OPERATIONS.leg.fields.atLeast?.number && other[1] === 0;
        assert.equal(packed !== undefined, isEmptyAtLeast && upTo.length === 0);
      }
    }
  }
});

test('a field that the description lacks is INVALID in every operation, whatever its number and wire type', () => {
  for (const kind of Object.keys(codec.OPERATIONS) as codec.OperationKind[]) {
    const { number: member, fields } = codec.OPERATIONS[kind];
    for (let number = 1; number <= 15; number++) {
      if (Object.values(fields).some((field) => field.number === number)) continue;
      for (const wireType of [0, 2]) {
        const operation = [member * 8 + 2, 2, number * 8 + wireType, 0];
        const transaction = Buffer.from([0x7a, 12, ...Buffer.from('0a01742a016b', 'hex'), 0x52, 4, ...operation]);
        const message = new RegExp(`the ${kind} has the unknown field ${number}\\b`);
        assert.throws(() => parseEnvelope(transaction, LIMITS), { code: 'INVALID', message });
      }
    }
  }
});
