// One submit stream. It splits messages into transactions, hands them to the node in their order, and answers all
// results of a turn with one message. The number of transactions without an answer is limited. Above the limit the
// stream is not read, and HTTP/2 stops the client.
import type { ServerDuplexStream } from '@grpc/grpc-js';
import {
  decodeSubmitRequest,
  EnvelopeError,
  type EnvelopeLimits,
  encodeSubmitResponse,
  holdOneMessage,
  type IdentifiedResult,
  parseEnvelope,
  type ResultRun,
  type ServerHello,
  type SubmitRequest,
} from '@ledgerline/client/internal';
import type { NodeService, PartitionService, SubmitStream } from '../../consensus/ports/service.ts';
import {
  CLIENT_MESSAGE_TRANSACTIONS_MAX,
  CLIENT_STREAM_BYTES_MAX,
  CLIENT_STREAM_TRANSACTIONS_MAX,
  DECODED_VALUE_BYTES,
} from '../../consensus/vocabulary/limits.ts';
import type { Submission } from '../../consensus/vocabulary/types.ts';
import { BoundedWriter } from '../bounded-stream.ts';
import type { ClientMeter, SubmitTracer } from '../events.ts';
import type { ClientUse } from '../limits/client-use.ts';
import { CallFailure, failureOf, statusOf } from './call-failure.ts';
import { greet, partitionOf } from './client-session.ts';
import type { TurnShare } from './turn-share.ts';

export interface SubmitCallOptions {
  readonly node: () => NodeService;
  /** Of all submit streams. */
  readonly share: TurnShare;
  readonly client: ClientUse;
  readonly meter: ClientMeter | undefined;
  readonly tracer: SubmitTracer | undefined;
  /** The stream was closed because the client sent something invalid, or because of a failure on this node. */
  readonly failed: (failure: CallFailure) => void;
  /** Called once, however the stream ended. */
  readonly ended: () => void;
}

/** What the first message of a stream decides. */
interface Session {
  readonly partition: PartitionService;
  readonly stream: SubmitStream;
  readonly limits: EnvelopeLimits;
}

interface ReceivedMessage {
  readonly session: Session;
  readonly firstId: number;
  readonly transactions: readonly Uint8Array[];
  /** Memory that is charged to the client until all transactions are submitted. */
  readonly heldBytes: number;
  /** The first transaction that is not submitted yet. */
  next: number;
  /** `count` of its transactions have results: `run` begins with the first. */
  readonly answer: (run: ResultRun, count: number) => void;
}

const OVERLOADED = { kind: 'refused', code: 'OVERLOADED', outcome: 'none' } as const;

export class SubmitHandler {
  readonly #call: ServerDuplexStream<Buffer, Buffer>;
  readonly #options: SubmitCallOptions;
  readonly #writer: BoundedWriter;
  #session: Session | undefined;
  #nextId = 1;
  /** Messages of which some transactions are not submitted yet. */
  readonly #received: ReceivedMessage[] = [];
  /** This turn has no room for more transactions. */
  #isWaiting = false;
  #results: ResultRun[] = [];
  /** Transactions in `#results`. */
  #answered = 0;
  #unanswered = 0;
  #unansweredBytes = 0;
  #isFlushing = false;
  #isHalfClosed = false;
  #hasEnded = false;
  #wroteSinceBeat = false;

  constructor(call: ServerDuplexStream<Buffer, Buffer>, options: SubmitCallOptions) {
    this.#call = call;
    this.#options = options;
    this.#writer = new BoundedWriter(call, () => this.#flush());
    holdOneMessage(call);
    call.on('data', (bytes: Buffer) => this.#handleMessage(bytes));
    call.on('end', () => {
      this.#isHalfClosed = true;
      this.#maybeFinish();
    });
    call.on('cancelled', () => this.#end());
    call.on('close', () => this.#end());
  }

  /** See `BeatingStream.beat`. */
  beat(isDue: boolean): boolean {
    const wrote = this.#wroteSinceBeat;
    if ((isDue || !wrote) && this.#session !== undefined && !this.#writer.isBlocked && !this.#hasEnded) this.#write([], undefined);
    this.#wroteSinceBeat = false;
    return wrote;
  }

  /** Closes the stream with a status. The client cannot know the outcome of transactions without an answer. */
  fail(failure: CallFailure): void {
    if (this.#hasEnded) return;
    this.#call.emit('error', statusOf(failure));
    this.#end();
  }

  #handleMessage(bytes: Buffer): void {
    if (this.#hasEnded) return;
    this.#guard(() => {
      const request = decodeSubmitRequest(bytes, CLIENT_MESSAGE_TRANSACTIONS_MAX);
      const session = this.#session ?? this.#open(request);
      if (request.partition !== session.partition.partition) {
        throw new CallFailure(
          'INVALID',
          `a message for partition ${request.partition} on a stream of ${session.partition.partition}: open one stream a partition`,
        );
      }
      this.#receive(session, request, bytes.length);
    });
  }

  /** Runs `work`. An error ends the stream. */
  #guard(work: () => void): void {
    try {
      work();
    } catch (cause) {
      const failure = failureOf(cause);
      this.#options.failed(failure);
      this.fail(failure);
    }
  }

  /** The first message: answers the hello at once, before anything else. */
  #open(request: SubmitRequest): Session {
    const node = this.#options.node();
    const hello = greet(node, request.hello);
    const partition = partitionOf(node, request.partition);
    this.#session = { partition, stream: partition.openSubmitStream(), limits: node.genesis.limits };
    this.#write([], hello);
    return this.#session;
  }

  #receive(session: Session, { firstId, transactions, traces }: SubmitRequest, messageBytes: number): void {
    const { submits } = this.#options.client;
    // The transactions count toward the rate when they are submitted, the rest of the message now.
    submits.countBytes(transactions.reduce((rest, { length }) => rest - length, messageBytes));
    if (transactions.length === 0) return;
    if (firstId < this.#nextId || !Number.isSafeInteger(firstId + transactions.length)) {
      throw new CallFailure('INVALID', `first_id ${firstId} after ${this.#nextId - 1}: ids of a stream start at 1 and never repeat`);
    }
    this.#nextId = firstId + transactions.length;
    this.#unanswered += transactions.length;
    this.#unansweredBytes += messageBytes;
    let remaining = transactions.length;
    const { meter, tracer } = this.#options;
    const { partition } = session.partition;
    const measured = meter?.received(partition);
    const traced =
      tracer === undefined || traces === undefined
        ? undefined
        : new Map(traces.map(({ id, traceparent }) => [id, tracer.received(partition, traceparent)]));
    const answer = (run: ResultRun, count: number): void => {
      const { id, result } = run;
      this.#unanswered -= count;
      remaining -= count;
      if (remaining === 0) this.#unansweredBytes -= messageBytes;
      if (result.kind === 'refused') meter?.refused(partition, result.code);
      else if (remaining === 0) measured?.();
      if (traced !== undefined) {
        for (let at = 0; at < count; at++)
          traced.get(id + at)?.(result.kind === 'refused' ? result : { ...result, offset: result.offset + at });
      }
      this.#results.push(run);
      this.#answered += count;
      this.#scheduleFlush();
    };
    const heldBytes = messageBytes + transactions.length * DECODED_VALUE_BYTES;
    if (submits.maybeHoldRequest(heldBytes)) this.#received.push({ session, firstId, transactions, heldBytes, next: 0, answer });
    else for (let at = 0; at < transactions.length; at++) answer({ id: firstId + at, result: OVERLOADED }, 1);
    this.#submit();
  }

  /**
   * Submits what was received, in its order, as far as this turn has room. Later turns submit the rest. Until then
   * nothing more is read.
   */
  #submit(): void {
    while (!this.#isWaiting && !this.#hasEnded) {
      const message = this.#received[0];
      if (message === undefined) break;
      this.#submitPiece(message);
      if (message.next === message.transactions.length) {
        this.#release(this.#received.splice(0, 1));
        continue;
      }
      this.#isWaiting = true;
      this.#options.share.wait(this.#options.client, () => {
        this.#isWaiting = false;
        this.#guard(() => this.#submit());
      });
    }
    if (this.#isWaiting || this.#isOverfull()) this.#call.pause();
    else this.#maybeResume();
  }

  #submitPiece(message: ReceivedMessage): void {
    const { session, firstId, transactions } = message;
    let submissions: Submission[] = [];
    for (; message.next < transactions.length; message.next++) {
      const transaction = transactions[message.next];
      if (transaction === undefined || !this.#options.share.take(this.#options.client, transaction.length)) break;
      const parsed = parse(transaction, session.limits);
      if (!('kind' in parsed)) {
        submissions.push(parsed);
        continue;
      }
      const id = firstId + message.next;
      submitInARow(message, submissions, id);
      submissions = [];
      message.answer({ id, result: parsed }, 1);
    }
    submitInARow(message, submissions, firstId + message.next);
  }

  #maybeResume(): void {
    if (this.#call.isPaused() && !this.#isWaiting && !this.#writer.isBlocked && !this.#isOverfull()) this.#call.resume();
  }

  #isOverfull(): boolean {
    // Answers that the client has not read count too.
    return this.#unansweredBytes > CLIENT_STREAM_BYTES_MAX || this.#unanswered + this.#answered > CLIENT_STREAM_TRANSACTIONS_MAX;
  }

  #scheduleFlush(): void {
    if (this.#isFlushing) return;
    this.#isFlushing = true;
    queueMicrotask(() => {
      this.#isFlushing = false;
      this.#flush();
    });
  }

  #flush(): void {
    while (this.#results.length > 0 && !this.#hasEnded && !this.#writer.isBlocked) {
      this.#write(this.#takeResults(), undefined);
    }
    if (this.#hasEnded || this.#writer.isBlocked) return;
    this.#maybeResume();
    this.#maybeFinish();
  }

  /** Those of one message. */
  #takeResults(): readonly ResultRun[] {
    let runs = 0;
    let transactions = 0;
    for (const { count = 1 } of this.#results) {
      if (runs > 0 && transactions + count > CLIENT_MESSAGE_TRANSACTIONS_MAX) break;
      runs++;
      transactions += count;
    }
    this.#answered -= transactions;
    return this.#results.splice(0, runs);
  }

  #write(results: readonly ResultRun[], hello: ServerHello | undefined): void {
    if (this.#session === undefined) return;
    const { partition, appliedOffset, leader } = this.#session.partition.status();
    this.#writer.write(encodeSubmitResponse({ hello, partition, appliedOffset, leader, results }));
    this.#wroteSinceBeat = true;
  }

  /** The client has nothing more to send, and everything it sent is answered. */
  #maybeFinish(): void {
    if (!this.#isHalfClosed || this.#hasEnded || this.#unanswered > 0 || this.#results.length > 0) return;
    this.#call.end();
    this.#end();
  }

  #end(): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.#session?.stream.close();
    this.#results = [];
    this.#release(this.#received.splice(0));
    this.#options.ended();
  }

  #release(messages: readonly ReceivedMessage[]): void {
    for (const { heldBytes } of messages) this.#options.client.submits.releaseRequest(heldBytes);
  }
}

/** Submits transactions whose ids follow each other; `end` is the one after the last. */
function submitInARow({ session, answer }: ReceivedMessage, submissions: readonly Submission[], end: number): void {
  if (submissions.length === 0) return;
  const firstId = end - submissions.length;
  session.stream.submit(
    submissions,
    (position, result) => answer({ id: firstId + position, result }, 1),
    (position, result, count) => answer({ id: firstId + position, result, count }, count),
  );
}

/** A transaction for admission. If its bytes are invalid: the refusal. */
function parse(bytes: Uint8Array, limits: EnvelopeLimits): Submission | Extract<IdentifiedResult['result'], { readonly kind: 'refused' }> {
  try {
    return parseEnvelope(bytes, limits);
  } catch (cause) {
    if (!(cause instanceof EnvelopeError)) throw cause;
    return { kind: 'refused', code: cause.code, outcome: 'none', detail: cause.message };
  }
}
