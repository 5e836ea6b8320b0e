// The tail messages that the readers of a node share.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { PartitionStatus } from '../../../../consensus/ports/service.ts';
import { encodeBatch } from '../../../../consensus/vocabulary/batch.ts';
import { TAIL_SHARED_MESSAGES_MAX } from '../../../../consensus/vocabulary/limits.ts';
import { SharedMessages } from '../../../../rpc/clients/shared-messages.ts';
import { entry } from '../../../support/entries.ts';
import { generated, submission } from '../../../support/submissions.ts';

test('partitions share the limit on messages, and never a message', () => {
  const messages = new SharedMessages();
  const entries = [{ ...entry({ index: 1 }), payload: encodeBatch([submission({ key: generated(1) })]) }];
  const encode = (partition: number) => messages.encode(entries, { partition, appliedOffset: 1 } as PartitionStatus);
  const first = encode(1);
  for (let partition = 2; partition <= TAIL_SHARED_MESSAGES_MAX; partition++) assert.notDeepEqual(encode(partition), first);
  assert.equal(encode(1), first);
  encode(TAIL_SHARED_MESSAGES_MAX + 1);
  assert.notEqual(encode(1), first);
});
