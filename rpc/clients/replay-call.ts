// Serves Replay: validates a batch of logged transactions, and submits it as one message. Admission enforces the pause,
// the offsets and the order (docs/internals/restores.md).
import { isUtf8 } from 'node:buffer';
import { setImmediate } from 'node:timers/promises';
import { emptyOutcome, type Outcome } from '#model/outcome.js';
import { readOutcome } from '#model/outcome-reader.js';
import {
  ACCOUNT_ID_BYTES_MAX,
  ACCOUNT_OPERATION_TAG,
  ACCOUNT_OPERATIONS_MAX,
  type ByteString,
  checkedTags,
  checkedTime,
  decodeReplayRequest,
  decodeTags,
  encodeReplayResponse,
  parseAccountOperation,
  REPLAY_ITEMS_MAX,
  RESERVED_TYPE_PREFIX,
  type ReplayAnswer,
  type ReplayItem,
  WireError,
  WireReader,
} from '#protocol';
import type { NodeService, PartitionService } from '../../consensus/ports/service.ts';
import { type AccountOperation, AMOUNT_MAX, LOGGED_TAGS_MAX } from '../../consensus/vocabulary/accounts.ts';
import { readMutations } from '../../consensus/vocabulary/effects.ts';
import type { EarlierTransaction, Refusal, Replay, Submission, SubmitResult } from '../../consensus/vocabulary/types.ts';
import { ID_BYTES } from '../protocol/digests.ts';
import { EnvelopeError, type EnvelopeLimits, envelopeOperation, loggedEnvelope } from '../protocol/envelope.ts';
import { CallFailure } from './call-failure.ts';
import { negotiateProtocol, partitionOf } from './client-session.ts';

/** Far above the name of any certificate or token. */
const CALLER_BYTES_MAX = 4_096;
/** Unlike a submit, a replay may also have the type of an expiry. */
const ACCOUNT_TYPE_PREFIX = `${RESERVED_TYPE_PREFIX}account.`;
/** Parsing yields to the event loop after this many bytes, about a hundred transfers, so that heartbeats go out. */
const STEP_BYTES_MAX = 16 * 1024;
const ASCII = /^[\0-\x7f]*$/;
const NO_POSITIONS: ReadonlySet<number> = new Set();
const NO_EARLIER: Replay['earlier'] = new Map();

export async function replay(node: NodeService, request: Buffer): Promise<Buffer> {
  const { hello: offered, partition, firstOffset, items } = decodeReplayRequest(request);
  const hello = negotiateProtocol(node, offered);
  const service = partitionOf(node, partition);
  if (items.length > REPLAY_ITEMS_MAX) throw new CallFailure('INVALID', `a replay has at most ${REPLAY_ITEMS_MAX} items`);
  const submissions: Submission[] = [];
  let stepBytes = 0;
  for (const item of items) {
    if (stepBytes >= STEP_BYTES_MAX) {
      await setImmediate();
      stepBytes = 0;
    }
    stepBytes += bytesOf(item);
    try {
      submissions.push(submissionOf(item, firstOffset + submissions.length, node.genesis.limits));
    } catch (cause) {
      if (!(cause instanceof WireError || cause instanceof EnvelopeError)) throw cause;
      if (submissions.length > 0) break;
      return encodeReplayResponse({ hello, answer: { kind: 'refused', code: 'INVALID', outcome: 'none', detail: cause.message } });
    }
  }
  return encodeReplayResponse({ hello, answer: await submit(service, submissions) });
}

async function submit(service: PartitionService, submissions: readonly Submission[]): Promise<ReplayAnswer> {
  const results: SubmitResult[] = new Array(submissions.length);
  const stream = service.openSubmitStream({ isReconciling: true });
  let unanswered = submissions.length;
  await new Promise<void>((resolve) => {
    if (unanswered === 0) return resolve();
    stream.submit(submissions, (position, result) => {
      results[position] = result;
      if (--unanswered === 0) resolve();
    });
  });
  stream.close();
  const refusals = results.filter((result): result is Refusal => result.kind === 'refused');
  const count = results.length - refusals.length;
  return refusals.find(({ outcome }) => outcome === 'unknown') ?? (count === 0 ? refusals[0] : undefined) ?? { kind: 'replayed', count };
}

/** Throws WireError and EnvelopeError. */
function submissionOf(item: ReplayItem, offset: number, limits: EnvelopeLimits): Submission {
  const { keyBytes, type, envelope } = loggedEnvelope(item, limits);
  const hasEffects = !envelope.isVoid && item.outcome.length > 0;
  const outcome = hasEffects ? checkedOutcome(readOutcome(new WireReader(item.outcome))) : emptyOutcome();
  const sharedRefunds = item.sharedRefunds.length === 0 ? NO_POSITIONS : new Set(item.sharedRefunds);
  const earlier = item.earlier.length === 0 ? NO_EARLIER : new Map(item.earlier.map((one) => [one.offset, earlierOf(one)]));
  const replay = { offset, outcome, timestamp: item.timestamp, countedAt: item.countedAt, sharedRefunds, earlier };
  if (envelope.isVoid) return { ...envelope, replay };
  if (item.content.length !== ID_BYTES) throw new WireError(`a content hash has ${ID_BYTES} bytes`);
  if (!hasEffects && item.operations.length > 0) throw new WireError('account operations need their outcome');
  if (type.startsWith(RESERVED_TYPE_PREFIX) && !(hasEffects && type.startsWith(ACCOUNT_TYPE_PREFIX)))
    throw new WireError('a reserved type must be that of account operations, and needs their outcome');
  if (!hasEffects) return { ...envelope, replay };
  const { caller: name, via = '', effectiveAt, tags } = outcome;
  // Cluster format 2 would drop these, so they make the replay wait for the finalization.
  const annotations = name || effectiveAt !== undefined || tags !== '' ? { effectiveAt, tags } : undefined;
  const accounts = { operations: operationsIn(item.operations), annotations, caller: name ? { name, via } : undefined, keyBytes };
  // A spread that adds fields takes several times as long.
  return Object.assign(envelope, { replay, accounts });
}

function bytesOf({ transaction, outcome, operations, earlier }: ReplayItem): number {
  return earlier.reduce(
    (sum, one) => sum + one.mutations.length + one.outcome.length,
    transaction.length + outcome.length + operations.length,
  );
}

function earlierOf({ mutations, outcome }: ReplayItem['earlier'][number]): EarlierTransaction {
  try {
    readMutations(mutations);
  } catch {
    throw new WireError('the mutations of an earlier transaction are malformed');
  }
  return { mutations, outcome: checkedOutcome(readOutcome(new WireReader(outcome))) };
}

function operationsIn(bytes: Uint8Array): AccountOperation[] {
  const operations: AccountOperation[] = [];
  for (const reader = new WireReader(bytes); !reader.isAtEnd; ) {
    if (reader.varint() !== ACCOUNT_OPERATION_TAG || operations.length === ACCOUNT_OPERATIONS_MAX)
      throw new WireError('the operations are malformed, or too many');
    operations.push(envelopeOperation(parseAccountOperation(reader.field(), operations.length, { isLogged: true })));
  }
  return operations;
}

/** Checks the values that reach the log or the rules. The others are only compared. */
function checkedOutcome(outcome: Outcome): Outcome {
  const { accounts, holds, caller = '', via = '', effectiveAt = 0, tags } = outcome;
  const list = tags === '' ? [] : decodeTags(tags);
  const isSorted = list.every(({ name }, at) => at === 0 || (list[at - 1]?.name ?? '') < name);
  if (list.length > LOGGED_TAGS_MAX || !isSorted || list.map((tag) => checkedTags([tag])).join('') !== tags)
    throw new WireError('the tags of the outcome are not canonical');
  checkedTime(effectiveAt, 'the value date');
  if (outcome.decline !== undefined) throw new WireError('a decline is replayed as a void');
  if (caller.length + via.length > CALLER_BYTES_MAX || !isText(caller) || !isText(via))
    throw new WireError('the name of the caller is too long, or is not UTF-8');
  if (accounts.some(({ id }) => id.length > ACCOUNT_ID_BYTES_MAX || !isText(id)))
    throw new WireError('the id of an account is too long, or is not UTF-8');
  if (holds.some(({ amount, expiresAt = 0 }) => amount < 0n || amount > AMOUNT_MAX || expiresAt >= Number.MAX_SAFE_INTEGER))
    throw new WireError('a hold of the outcome is out of range');
  return outcome;
}

function isText(bytes: ByteString): boolean {
  return ASCII.test(bytes) || isUtf8(Buffer.from(bytes, 'latin1'));
}
