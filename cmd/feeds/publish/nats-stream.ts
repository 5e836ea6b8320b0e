// Publishes to a stream of NATS JetStream, which stores each event once and in order (docs/internals/feeds.md).
//
// Every write is conditional on the stream's last sequence. After any failure, the position is read from the stream
// again, and the events that the stream has are skipped.
import { randomBytes } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { errors, headers, type Msg, type NatsConnection } from '@nats-io/transport-node';
import { type BrokerConnection, BrokerError, ID_HEADER, type Message, type MessageBatch, Refusal, reasonOf, TooLarge } from './broker.ts';
import type { NatsTarget } from './broker-target.ts';
import type { StoredEvent, StreamHistory, StreamState } from './nats-history.ts';
import { overlaps, type Republish, republishedAs } from './nats-subjects.ts';

/** The `err_code` values of the JetStream API. */
const ERROR = { noMessage: 10037, tooLarge: 10054, noStream: 10059, longBatch: 10199 };
/** Those of a wrong last id and of a wrong last sequence. */
const CONFLICTS = [10070, 10071, 10164];
/** A cluster drops requests during an election. While one is unanswered, the stream is described at this interval. */
const POLL_MS = 1_000;
/** An earlier server stores the conditions of a message. A mirror checks them again, and stalls at a broken chain. */
const CHAIN_VERSION_MIN = '2.11.5';

interface StreamConfig {
  readonly storage: string;
  readonly retention: string;
  readonly num_replicas: number;
  readonly allow_atomic?: boolean;
  readonly no_ack?: boolean;
  readonly persist_mode?: string;
  readonly subject_transform?: object;
  readonly subjects?: readonly string[];
  readonly republish?: Republish;
}

interface Reply {
  readonly error?: { readonly err_code: number; readonly description: string };
  readonly stream?: string;
  readonly streams?: readonly string[] | null;
  readonly seq?: number;
  readonly duplicate?: boolean;
  readonly created?: string;
  readonly state?: { readonly last_seq: number };
  readonly config?: StreamConfig;
  readonly cluster?: { readonly leader?: string; readonly leader_since?: string };
  readonly message?: { readonly seq: number; readonly hdrs?: string; readonly data?: string };
}

/** The stream has another writer or another leader, so the position must be read again. */
class Conflict extends Refusal {}

/** The user lacks a permission. */
class Denial extends BrokerError {}

/** Why a stream could acknowledge an event and not keep it under its subject. */
function flawOf({ storage, retention, no_ack, persist_mode, subject_transform }: StreamConfig): string | undefined {
  if (storage !== 'file') return `${storage} storage`;
  if (retention === 'interest') return 'interest retention';
  if (persist_mode === 'async') return 'asynchronous persistence';
  if (subject_transform !== undefined) return 'a subject transform';
  return no_ack === true ? 'no acknowledgements' : undefined;
}

const subjectHint = ({ stream, subject }: NatsTarget): string =>
  `check --subject, and that the stream ${stream} has the subject ${subject}.>`;
/** A leader also drops its requests when the stream gets other replicas. */
const leaderOf = ({ cluster, config }: Reply): string => `${cluster?.leader} ${cluster?.leader_since} ${config?.num_replicas}`;

/** What is known about the stream. It stays true for as long as the lease lasts and every write succeeds. */
interface Position extends StreamState {
  readonly config: StreamConfig;
  readonly leader: string;
  /** After it, a successor can fill a new stream to the same sequence, which no condition would detect. */
  readonly lease: AbortSignal;
  /** The last offset that the stream has stored, by partition and generation. */
  readonly stored: Map<string, number>;
}

type Write = Pick<Msg, 'subject' | 'data' | 'headers'>;

export class StreamConnection implements BrokerConnection {
  readonly #nats: NatsConnection;
  readonly #target: NatsTarget;
  readonly #history: StreamHistory;
  readonly #requestMs: number;
  readonly #info: Write;
  #position: Position | undefined;
  /** As last read, usually by the probe. An operator can add replicas or `allow_atomic` while every write succeeds. */
  #config: StreamConfig | undefined;
  #isRepublishUnchecked = false;
  /** The conditions cover the whole stream, so the batches of all partitions take turns. */
  #turn: Promise<unknown> = Promise.resolve();

  constructor(nats: NatsConnection, target: NatsTarget, history: StreamHistory, requestMs: number) {
    this.#nats = nats;
    this.#target = target;
    this.#history = history;
    this.#requestMs = requestMs;
    this.#info = { subject: `$JS.API.STREAM.INFO.${target.stream}`, data: Buffer.alloc(0) };
  }

  get isClosed(): boolean {
    return this.#nats.isClosed();
  }

  close(): void {
    this.#nats.close().catch(() => {});
  }

  send(batch: MessageBatch, lease: AbortSignal): Promise<number> {
    // After a takeover, the first conflict is expected.
    const attempts = () =>
      this.#attempt(batch, lease).catch((error) => (error instanceof Conflict ? this.#attempt(batch, lease) : Promise.reject(error)));
    const sending = this.#turn.then(attempts);
    this.#turn = sending.catch(() => {});
    return sending;
  }

  /** Whether a batch of plain messages can be in flight at once. */
  acceptsChains({ isReplicated }: StreamState): boolean {
    // A replica that has restarted can lack the id that a chain expects, and would silently skip all later messages.
    return !isReplicated && (this.#nats.info?.version ?? '').localeCompare(CHAIN_VERSION_MIN, 'en', { numeric: true }) >= 0;
  }

  /** Whether the user may not list the streams, which `republish` needs to be checked. */
  get isRepublishUnchecked(): boolean {
    return this.#isRepublishUnchecked;
  }

  check() {
    return this.#history.read(() => this.#readState());
  }

  async #readState() {
    const { stream } = this.#target;
    const reply = await this.#requestPolling(this.#info);
    const { created, state, config, cluster, error } = reply;
    if (created === undefined || state === undefined || config === undefined) throw this.#refusal(error);
    const flaw = flawOf(config);
    if (flaw !== undefined)
      throw new BrokerError(
        `the stream ${stream} has ${flaw}, so it does not acknowledge durable storage`,
        'create it with file storage, limits retention and the defaults for the rest',
      );
    this.#config = config;
    await this.#checkRepublish(config);
    const isReplicated = config.num_replicas > 1;
    // A server without a quorum responds with the state of its own replica.
    if (isReplicated && cluster?.leader === undefined)
      throw new BrokerError(`the stream ${stream} has no leader`, 'check that a majority of its servers run, and reach each other');
    return { created, sequence: state.last_seq, isReplicated, config, leader: leaderOf(reply) };
  }

  /** NATS republishes the conditions too, so a stream that stores those subjects would refuse every event. */
  async #checkRepublish({ republish }: StreamConfig): Promise<void> {
    const subject = republish && republishedAs(`${this.#target.subject}.*`, republish);
    if (subject === undefined || this.#isRepublishUnchecked) return;
    const request = { subject: '$JS.API.STREAM.NAMES', data: Buffer.from(JSON.stringify({ subject })) };
    const reply = await this.#request(request).catch((error: unknown) => (error instanceof Denial ? undefined : Promise.reject(error)));
    this.#isRepublishUnchecked = reply === undefined;
    if (reply?.error !== undefined) throw this.#refusal(reply.error);
    const [other] = reply?.streams ?? [];
    if (other === undefined) return;
    this.#position = undefined;
    throw new BrokerError(
      `the stream ${this.#target.stream} has republish into the stream ${other}, which would drop every event for its Nats-Expected headers`,
      `remove republish, or that subject from ${other}, and give ${other} the source ${this.#target.stream} instead`,
    );
  }

  async #attempt(batch: MessageBatch, lease: AbortSignal): Promise<number> {
    const { partition, generation, messages, isNotice } = batch;
    const source = `${partition}.${generation}`;
    const cached = isDeepStrictEqual(this.#position?.config, this.#config) ? this.#position : undefined;
    this.#position = undefined;
    // The sequence is read first, so that any later write by another instance fails the first condition.
    const position: Position = cached?.lease.aborted === false ? cached : { ...(await this.check()), lease, stored: new Map() };
    if (this.#history.isBehind(position))
      throw new Conflict(`the stream ${this.#target.stream} is behind a sequence that it has reported`, "check the servers' logs");
    // No two streams share a subject, so this proves which one the messages reach.
    const subject = `${this.#target.subject}.${partition}`;
    if (!position.config.subjects?.some((pattern) => overlaps(pattern, subject)))
      throw new Refusal(`the stream ${this.#target.stream} lacks the subject ${subject}`, subjectHint(this.#target));
    const remembered = isNotice ? undefined : position.stored.get(source);
    const event = remembered === undefined ? await this.#findLastEvent(batch, position) : undefined;
    const storedOffset = remembered ?? (await batch.storedThrough(event?.body));
    const known = isNotice ? 0 : messages.filter(({ offset }) => offset <= storedOffset).length;
    if (known > 0) {
      this.#position = { ...position, stored: position.stored.set(source, storedOffset) };
      return known;
    }
    const idSuffix = isNotice ? `.after${event?.sequence ?? 0}` : '';
    const count = await this.#history.write(generation, () => this.#publish(batch, position, idSuffix));
    const [sequence, last] = [position.sequence + count, messages[count - 1]];
    if (!isNotice && last !== undefined) {
      position.stored.set(source, last.offset);
      this.#history.remember(partition, { created: position.created, sequence, generation, body: last.body });
    }
    // After a failure within a chain, the stream may have more than `count` messages of it.
    if (count === messages.length || !this.acceptsChains(position)) this.#position = { ...position, sequence };
    return count;
  }

  /** Only a work queue relies on the memory. Any other stream shows what it has, even after an undetected loss. */
  async #findLastEvent({ partition, generation }: MessageBatch, position: Position): Promise<StoredEvent | undefined> {
    const shown = await this.#readEvent({ last_by_subj: `${this.#target.subject}.${partition}` }, generation, position);
    const remembered = position.config.retention === 'workqueue' ? this.#history.lastEvent(partition, generation, position) : undefined;
    if (shown === undefined || shown.sequence < (remembered?.sequence ?? 0)) return remembered;
    this.#history.remember(partition, shown);
    return shown;
  }

  /** Returns the message if it belongs to the generation. The id of a notice refers to the event before it. */
  async #readEvent(query: object, generation: string, position: Position): Promise<StoredEvent | undefined> {
    const subject = `$JS.API.STREAM.MSG.GET.${this.#target.stream}`;
    const { message, error } = await this.#requestPolling({ subject, data: Buffer.from(JSON.stringify(query)) }, position);
    if (message === undefined && error?.err_code !== ERROR.noMessage) throw this.#refusal(error);
    const { seq = 0, hdrs = '', data = '' } = message ?? {};
    const [, owner, after] = /\r\nNats-Msg-Id: (\w+)\.\w+\.\d+(?:\.after(\d+))?\r/.exec(Buffer.from(hdrs, 'base64').toString()) ?? [];
    if (owner !== generation || after === '0') return undefined;
    if (Number(after) < seq) return this.#readEvent({ seq: Number(after) }, generation, position);
    return { created: position.created, sequence: seq, generation, body: Buffer.from(data, 'base64') };
  }

  /** Resolves with the number of leading messages that are acknowledged. */
  async #publish({ partition, generation, messages }: MessageBatch, position: Position, idSuffix: string): Promise<number> {
    // No id is used twice, because the server would acknowledge a repeated one without storing its message.
    const prefix = `${generation}.${randomBytes(8).toString('hex')}`;
    const subject = `${this.#target.subject}.${partition}`;
    const writesOf = (kind: 'atomic' | 'chain', selected: readonly Message[]) =>
      selected.map(({ id, body }, at) => {
        const fields = headers();
        fields.append(ID_HEADER, id);
        fields.append('Nats-Msg-Id', `${prefix}.${at}${idSuffix}`);
        if (kind === 'chain' || at === 0) fields.append('Nats-Expected-Last-Sequence', String(position.sequence + at));
        if (kind === 'chain' && at > 0) fields.append('Nats-Expected-Last-Msg-Id', `${prefix}.${at - 1}`);
        if (kind === 'atomic') fields.append('Nats-Batch-Id', prefix);
        if (kind === 'atomic') fields.append('Nats-Batch-Sequence', String(at + 1));
        if (kind === 'atomic' && at === selected.length - 1) fields.append('Nats-Batch-Commit', '1');
        return { subject, data: body, headers: fields };
      });
    const isAtomic = position.config.allow_atomic === true && messages.length > 1;
    const count = isAtomic ? await this.#writeAtomically(writesOf('atomic', messages), position) : 0;
    if (count > 0) return count;
    const chain = writesOf('chain', this.acceptsChains(position) ? messages : messages.slice(0, 1));
    return this.#whilePolling(this.#writeChain(chain, position), position);
  }

  /** Returns 0 after a refusal, which stores nothing. Plain writes then store what fits, or show the exact cause. */
  async #writeAtomically(writes: readonly Required<Write>[], position: Position): Promise<number> {
    for (const [at, write] of writes.entries()) {
      const reply = at === 0 || at === writes.length - 1 ? await this.#requestPolling(write, position) : this.#writeUnacknowledged(write);
      if (reply?.error?.err_code === ERROR.longBatch) throw new TooLarge('the batch has too many messages', 'max_msgs');
      if (reply?.error !== undefined) break;
      // A server without atomic batches stores the first message at once. It must not get the unconditional others.
      if (reply?.seq !== undefined) return this.#acknowledged(reply, at + 1, position);
    }
    return 0;
  }

  /**
   * An acknowledgement implies all earlier messages, and the first response has the cause of a refusal. After a later
   * refusal, the stream shows what it has stored. A work queue may have deleted that, so it acknowledges every message.
   */
  async #writeChain(writes: readonly Required<Write>[], position: Position): Promise<number> {
    const counts: Promise<number>[] = [];
    for (const [at, write] of writes.entries()) {
      if (at > 0 && at < writes.length - 1 && position.config.retention !== 'workqueue') this.#writeUnacknowledged(write);
      else counts.push(this.#request(write).then((reply) => this.#acknowledged(reply, at + 1, position)));
    }
    const results = await Promise.allSettled(counts);
    if (results[0]?.status === 'rejected') throw results[0].reason;
    return Math.max(...results.map((result) => (result.status === 'fulfilled' ? result.value : 0)));
  }

  /** Returns `count` if the reply acknowledges that many messages after the position. */
  #acknowledged({ stream, seq, duplicate, error }: Reply, count: number, position: Position): number {
    if (error !== undefined) throw this.#refusal(error);
    if (stream !== this.#target.stream) throw new Refusal('its subject belongs to another stream', subjectHint(this.#target));
    if (seq !== position.sequence + count || duplicate === true) throw this.#conflict(`it has the sequence ${seq}`);
    return count;
  }

  #writeUnacknowledged({ subject, data, headers: fields }: Required<Write>): undefined {
    try {
      this.#nats.publish(subject, data, { headers: fields });
    } catch {
      // The client refuses a message above `max_payload`. That leaves a gap, so the last message of the batch fails.
    }
  }

  /** Without a position, the request is itself a description, and any poll can answer it. */
  #requestPolling(write: Write, position?: Position): Promise<Reply> {
    const reply = this.#request(write);
    return position === undefined ? this.#race(reply, (polled) => polled) : this.#whilePolling(reply, position);
  }

  /**
   * A leader that loses its role never responds, so the wait ends once the stream has another than `position`. A slow
   * server is never cut off.
   */
  #whilePolling<T>(pending: Promise<T>, position: Position): Promise<T> {
    return this.#race(pending, (polled) =>
      leaderOf(polled) === position.leader
        ? undefined
        : Promise.reject(new Conflict('the stream has lost its leader', "check the servers' logs")),
    );
  }

  /** Describes the stream until `pending` settles, or `outcomeOf` a description is defined. */
  #race<T>(pending: Promise<T>, outcomeOf: (polled: Reply) => T | Promise<T> | undefined): Promise<T> {
    let timer: NodeJS.Timeout;
    const polled = new Promise<T>((resolve, reject) => {
      const poll = async (): Promise<void> => {
        const outcome = outcomeOf(await this.#request(this.#info));
        if (outcome !== undefined) Promise.resolve(outcome).then(resolve, reject);
      };
      timer = setInterval(() => poll().catch(() => {}), POLL_MS);
    });
    return Promise.race([pending, polled]).finally(() => clearInterval(timer));
  }

  async #request({ subject, data, headers: fields }: Write): Promise<Reply> {
    try {
      const options = { timeout: this.#requestMs, ...(fields && { headers: fields }) };
      // The response to the first message of an atomic batch is empty.
      return JSON.parse((await this.#nats.request(subject, data, options)).string() || '{}');
    } catch (cause) {
      const reason = reasonOf(cause);
      if (reason.includes('max_payload')) throw new TooLarge("with its headers it exceeds the server's max_payload", 'max_payload');
      if (/permissions violation/i.test(reason))
        throw new Denial(`NATS refused a request: ${reason}`, 'give the user the permissions that docs/brokers.md lists');
      if (!(cause instanceof errors.RequestError && cause.isNoResponders())) throw cause;
      if (fields === undefined) throw new BrokerError('JetStream does not respond', 'enable it on the server, and for the account');
      throw new BrokerError(`no stream responds on the subject ${subject}`, `if no election is in progress, ${subjectHint(this.#target)}`);
    }
  }

  #refusal(error: Reply['error']): BrokerError {
    const { stream, subject } = this.#target;
    const { err_code: code = 0, description = 'an unexpected response' } = error ?? {};
    if (CONFLICTS.includes(code)) return this.#conflict(description);
    if (code === ERROR.tooLarge)
      return new TooLarge(`with its headers it exceeds the max_msg_size of the stream ${stream}`, 'max_msg_size');
    if (code === ERROR.noStream) return new BrokerError(`NATS has no stream ${stream}`, `create it, with the subject ${subject}.>`);
    // The server may be cut off from its cluster, so the next attempt uses another.
    return new BrokerError(`the stream ${stream} responded: ${description}`, "check the stream's limits, and the server's disk and log");
  }

  #conflict(detail: string): Conflict {
    return new Conflict(`the stream ${this.#target.stream} has another writer: ${detail}`, 'give each publisher its own stream');
  }
}
