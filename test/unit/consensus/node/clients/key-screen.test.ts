// The screening of a message's keys, with several key indexes in one process.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type KeyScreen, screenKeys } from '../../../../../consensus/node/clients/key-screen.ts';
import { encodePacked } from '../../../../support/packed-request.ts';
import { parseEnvelope } from '../../../../support/parse-envelope.ts';
import { GENEROUS_LIMITS } from '../../../../support/submissions.ts';

const REQUEST = encodePacked({
  type: 'pay.v1',
  header: 0,
  locks: [],
  key: { kind: 'named', bytes: Buffer.from('invoice-1') },
  seen: undefined,
  data: new Uint8Array(0),
  accountOperations: [{ kind: 'leg', from: 'alice', to: 'shop', amount: 1n, upTo: false }],
});

function absentPositions(keyIndex: KeyScreen['keyIndex']): number[] {
  const positions: number[] = [];
  screenKeys([parseEnvelope(REQUEST, GENEROUS_LIMITS)], 0, { keyIndex, partition: 1, onAbsent: (position) => positions.push(position) });
  return positions;
}

test('an index that does not screen rules out no key, whatever another index has ruled out before', () => {
  for (const unable of [{}, { screen: () => undefined }]) {
    assert.deepEqual(absentPositions({ screen: (_partition, _ids, isAbsent) => void isAbsent.fill(1) }), [0]);
    assert.deepEqual(absentPositions(unable), []);
  }
});
