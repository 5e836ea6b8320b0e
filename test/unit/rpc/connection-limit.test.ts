// Which connection is closed at a limit.
import assert from 'node:assert/strict';
import { PassThrough } from 'node:stream';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { ConnectionLimit } from '../../../rpc/connection-limit.ts';

type State = 'silent' | 'handshake' | 'idle' | 'busy';

/** Opens connections in these states, in order. Returns the positions of those that are refused or replaced. */
function closedOf(max: number, states: readonly State[]): number[] {
  const limit = new ConnectionLimit(max);
  const connections = states.map((state) => {
    const connection = Object.assign(new PassThrough(), { bytesRead: state === 'silent' ? 0 : 1 });
    if (!limit.maybeAdmit(connection)) connection.destroy();
    if (state === 'busy') limit.beginCall(connection);
    if (state === 'busy' || state === 'idle') limit.beginCall(connection)();
    return connection;
  });
  return connections.flatMap(({ destroyed }, at) => (destroyed ? [at] : []));
}

const CASES: readonly (readonly [string, readonly State[], readonly number[]])[] = [
  ['nothing is closed up to the limit', ['silent', 'silent', 'silent', 'silent'], []],
  ['unused connections replace each other, not used ones', ['busy', 'idle', 'silent', 'silent', 'silent', 'silent'], [2, 3]],
  ['new connections replace the longest idle ones, not each other', ['busy', 'idle', 'idle', 'idle', 'silent', 'silent'], [1, 2]],
  ['a handshake outlasts silent connections', ['handshake', 'silent', 'silent', 'silent', 'silent', 'silent'], [1, 2]],
  ['stalled handshakes do not outlast a new connection', ['handshake', 'handshake', 'handshake', 'silent', 'handshake'], [0]],
  ['a connection with an open call is never replaced', ['busy', 'busy', 'busy', 'busy', 'silent'], [4]],
  ['the last free slot stays with its connection', ['busy', 'busy', 'busy', 'silent', 'silent'], [4]],
];
for (const [name, states, closed] of CASES) test(name, () => assert.deepEqual(closedOf(4, states), closed));

test('a closed connection frees its slot, even if its call ends later', async () => {
  const limit = new ConnectionLimit(1);
  const first = new PassThrough();
  limit.maybeAdmit(first);
  const end = limit.beginCall(first);
  first.destroy();
  await nextTurn();
  end();
  assert.deepEqual([limit.maybeAdmit(new PassThrough()), limit.maybeAdmit(new PassThrough())], [true, false]);
});
