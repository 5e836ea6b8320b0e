// Cluster bootstrap as a pure state machine: hellos and ticks in, effects out. rpc provides I/O and timers. Bootstrap
// happens once and is unanimous: the initial voter with the smallest id creates the genesis when all initial voters
// have responded recently, none has bootstrapped or has a blocker, and their configurations are equal. Decisions depend
// only on responses from the configured addresses, never on incoming calls.

import type {
  FormingEvent,
  FormingFailure,
  FormingHello,
  FormingInput,
  FormingMachine,
  FormingReady,
  FormingSave,
  FormingState,
  FormingWait,
} from '../../ports/forming-protocol.ts';
import {
  type ClusterConfiguration,
  configurationDifference,
  configurationTextOf,
  GENESIS_FORMAT_VERSION,
  GenesisError,
  genesisTextOf,
  parseGenesis,
} from '../../ports/genesis.ts';
import { assert } from '../../vocabulary/assert.ts';
import { FORMING_DISCOVERY_TICKS, FORMING_FRESH_TICKS } from '../../vocabulary/limits.ts';
import type { Genesis, NodeId } from '../../vocabulary/types.ts';
import { isNamedIn, type LocalNodeInfo, membersNow, OWN_ID, storedGenesis, UnknownPeers } from './forming-shared.ts';

/** The kind of a restore comes from the data directory, so no setting can correct it. */
const KIND_KEYS = ['paused', 'drill'];
const RESTORE_ALIKE = 'restore all nodes with --replace, or all with --drill';

export interface FormingConfig extends LocalNodeInfo {
  readonly configuration: ClusterConfiguration;
  /**
   * Set if the cluster uses stable identities, where a different node may now run under the same id. A genesis is then
   * accepted from any responder. The listed identities are also queried before a new cluster is created, because nodes
   * that joined under them may still have the data of an existing cluster.
   */
  readonly laterIdentities?: readonly string[] | undefined;
  /**
   * Returns why this node must not become part of a new cluster now, or `undefined` if it may. It never keeps the node
   * from accepting a genesis that already exists.
   */
  readonly blocker?: (() => string | undefined) | undefined;
}

/** The known state of another initial member. */
interface PeerState {
  /** Its last response and the tick at which it arrived. `undefined` once it stops responding. */
  answer: { readonly hello: FormingHello; readonly tick: number } | undefined;
  /** A human-readable reason why it is not ready. */
  reason: string;
  /** The difference last reported, so that it is reported once. */
  reported: string;
}

type Ready = { -readonly [K in keyof FormingReady]: FormingReady[K] } & { events: FormingEvent[]; introduceTo: string[] };

const NO_RESPONSE = 'has not responded yet';
const HOW_TO_JOIN = 'with `cluster.join` in its configuration, instead of the initial members';

/** See `FormingMachine`. */
export class Forming implements FormingMachine {
  readonly #config: FormingConfig;
  readonly #configuration: string;
  readonly #others: ReadonlyMap<string, PeerState>;
  readonly #unknownPeers: UnknownPeers;
  readonly #genesisCreator: NodeId;
  /** The `laterIdentities` that have not yet confirmed that they belong to no cluster. */
  readonly #laterIdentities: Set<string>;
  #tick = 0;
  /** How long this node has waited for `#laterIdentities`: the ticks at which all initial members were ready. */
  #discoveryTicks = 0;
  #state: FormingState = 'unformed';
  #genesis: Genesis | undefined;
  #failed: FormingFailure | undefined;
  #reportedWaits = '';

  /**
   * Throws `GenesisError` if the stored genesis is invalid, and `WrongIncarnationError` if neither the genesis nor the
   * join membership names this incarnation. The node itself must be a configured member.
   */
  constructor(config: FormingConfig) {
    const ids = config.configuration.members.map((member) => member.id).sort();
    assert(ids.includes(config.id), `${config.id} is one of the configured members`);
    this.#config = config;
    this.#configuration = configurationTextOf(config.configuration);
    this.#genesisCreator = ids[0] ?? config.id;
    this.#others = new Map(
      ids.filter((id) => id !== config.id).map((id) => [id, { answer: undefined, reason: NO_RESPONSE, reported: '' }] as const),
    );
    this.#unknownPeers = new UnknownPeers(config);
    this.#laterIdentities = new Set(config.laterIdentities);
    this.#genesis = storedGenesis(config);
    if (this.#genesis !== undefined) this.#state = 'formed';
  }

  get genesis(): Genesis | undefined {
    return this.#state === 'formed' ? this.#genesis : undefined;
  }

  hello(): FormingHello {
    return {
      node: this.#config.id,
      incarnation: this.#config.incarnation,
      configuration: this.#configuration,
      state: this.#state,
      genesis: this.#state === 'formed' && this.#genesis !== undefined ? genesisTextOf(this.#genesis) : undefined,
      membership: this.#state === 'formed' ? this.#config.newestMembership() : undefined,
    };
  }

  blocker(): string | undefined {
    return this.#state === 'unformed' ? this.#config.blocker?.() : undefined;
  }

  waits(): readonly FormingWait[] {
    if (this.#state === 'formed') return [];
    if (this.#state === 'saving') return [{ node: this.#config.id, reason: 'is saving the genesis' }];
    const blocker = this.blocker();
    const waits: FormingWait[] = blocker === undefined ? [] : [{ node: this.#config.id, reason: blocker }];
    for (const [node, other] of this.#others) {
      const hasSameBlocker = blocker !== undefined && other.reason.endsWith(blocker);
      if (!this.#isReady(other) && !hasSameBlocker) waits.push({ node, reason: other.reason });
    }
    if (waits.length === 0 && this.#genesisCreator !== this.#config.id)
      waits.push({ node: this.#genesisCreator, reason: 'is creating the genesis' });
    return waits;
  }

  step(input: FormingInput): FormingReady {
    const ready: Ready = { introduceTo: [], save: undefined, formed: undefined, failed: undefined, events: [] };
    if (this.#failed !== undefined) return ready;
    switch (input.kind) {
      case 'tick':
        this.#handleTick(ready);
        break;
      case 'answered':
        this.#handleAnswer(input.dialed, input.hello, ready);
        break;
      case 'failed':
        this.#handleNoResponse(input.dialed, input.reason);
        break;
      case 'introduced':
        this.#handleIntroduction(input.hello, ready);
        break;
      case 'saved':
        this.#handleSaved(ready);
        break;
    }
    if (this.#state === 'unformed' && this.#failed === undefined) {
      this.#maybeCreateGenesis(ready);
      this.#reportWaiting(ready);
    }
    return ready;
  }

  #handleTick(ready: Ready): void {
    this.#tick++;
    if (this.#state !== 'unformed') return;
    for (const other of this.#others.values()) {
      if (other.answer !== undefined && !this.#isFresh(other)) {
        other.answer = undefined;
        other.reason = 'no longer responds';
      }
    }
    if ([...this.#others.values()].every((other) => this.#isReady(other))) this.#discoveryTicks++;
    ready.introduceTo.push(...this.#others.keys(), ...this.#laterIdentities);
  }

  /**
   * Handles an incoming hello. A bootstrapped node need not dial back, because the caller gets the genesis from its
   * response. A node that has not bootstrapped dials back immediately, which saves a tick.
   */
  #handleIntroduction(hello: FormingHello, ready: Ready): void {
    if (this.#state === 'formed' && this.#genesis !== undefined) {
      const reason = this.#unknownPeers.reasonOf(hello, this.#genesis);
      if (reason !== undefined) this.#reportUnknownPeer(hello.node, reason, ready);
      return;
    }
    const other = this.#others.get(hello.node);
    if (other === undefined) {
      const isOwnId = hello.node === this.#config.id;
      this.#reportUnknownPeer(
        hello.node,
        isOwnId ? OWN_ID : 'is not among the configured members: correct the member list on one of the two nodes',
        ready,
      );
    } else if (this.#state === 'unformed' && other.answer?.hello.state !== hello.state) {
      ready.introduceTo.push(hello.node);
    }
  }

  #reportUnknownPeer(node: string, reason: string, ready: Ready): void {
    if (this.#unknownPeers.shouldReport(node, reason)) ready.events.push({ kind: 'stranger', node, reason });
  }

  #handleNoResponse(dialed: string, reason: string): void {
    const other = this.#others.get(dialed);
    if (other === undefined) return;
    other.answer = undefined;
    other.reason = reason;
  }

  #handleAnswer(dialed: string, hello: FormingHello, ready: Ready): void {
    if (this.#state !== 'unformed') return;
    if (this.#config.laterIdentities !== undefined && hello.genesis !== undefined) {
      this.#handleGenesis(hello.genesis, hello, ready);
      return;
    }
    this.#laterIdentities.delete(dialed);
    const other = this.#others.get(dialed);
    if (other === undefined) return;
    other.answer = undefined;
    if (hello.node !== dialed) {
      other.reason = `has an address at which ${hello.node} responds instead: correct the peer addresses`;
      return;
    }
    if (hello.genesis !== undefined) {
      this.#handleGenesis(hello.genesis, hello, ready);
      return;
    }
    const difference = configurationDifference(this.#configuration, hello.configuration);
    if (difference !== undefined) {
      const { key, ours, theirs } = difference;
      other.reason = KIND_KEYS.includes(key)
        ? `has another kind of restore than this node: ${RESTORE_ALIKE}`
        : `has a different value for ${key}: ${theirs}, but this node has ${ours}`;
      if (other.reported !== other.reason) ready.events.push({ kind: 'configuration-differs', node: hello.node, key, ours, theirs });
      other.reported = other.reason;
      return;
    }
    other.reported = '';
    const duplicate = this.#sameIncarnation(dialed, hello.incarnation);
    if (duplicate !== undefined) {
      other.reason = `has the same incarnation as ${duplicate}: one data directory is a copy of the other; empty the copy`;
      return;
    }
    other.reason = hello.state === 'saving' ? 'is saving a genesis' : '';
    other.answer = { hello, tick: this.#tick };
  }

  #sameIncarnation(node: string, incarnation: string): string | undefined {
    if (incarnation === this.#config.incarnation) return this.#config.id;
    for (const [id, other] of this.#others) {
      if (id !== node && other.answer?.hello.incarnation === incarnation) return id;
    }
    return undefined;
  }

  /** Accepts the genesis only if it names this incarnation. */
  #handleGenesis(text: string, hello: FormingHello, ready: Ready): void {
    const { id, incarnation, hash } = this.#config;
    let genesis: Genesis;
    try {
      genesis = parseGenesis(text, hash);
    } catch (cause) {
      if (!(cause instanceof GenesisError)) throw cause;
      this.#fail({ code: 'BAD_GENESIS', node: hello.node, message: `${hello.node} returned an invalid genesis: ${cause.message}` }, ready);
      return;
    }
    const cluster = `cluster ${genesis.clusterId.slice(0, 12)}`;
    if (!isNamedIn(genesis.members, this.#config)) {
      const member = membersNow(genesis, hello.membership).find((candidate) => candidate.id === id);
      if (member === undefined) {
        const message = `${hello.node} belongs to ${cluster}, of which ${id} is not a member: correct the list of members, or start ${id} ${HOW_TO_JOIN}, and run \`ledgerline members add ${id} ...\` against a running node`;
        this.#fail({ code: 'NOT_A_MEMBER', node: hello.node, message }, ready);
        return;
      }
      const message =
        `${hello.node} belongs to ${cluster}, which ${id} joined as incarnation ${member.incarnation}; this data directory is incarnation ${incarnation}. ` +
        `A node that lost its disk cannot rejoin under its old identity: start ${id} with its most recent data directory, never an older copy, or start a new node with an unused id, ${HOW_TO_JOIN}, ` +
        `and run \`ledgerline members replace ${id} --by ...\` against a running node`;
      this.#fail({ code: 'OTHER_INCARNATION', node: hello.node, message }, ready);
      return;
    }
    const difference = configurationDifference(this.#configuration, configurationTextOf(genesis));
    if (difference !== undefined) {
      const { key, ours, theirs } = difference;
      const next = KIND_KEYS.includes(key) ? RESTORE_ALIKE : `set ${key} to ${theirs} in the configuration of ${id} and start it again`;
      const message = `${cluster} was bootstrapped with ${key} ${theirs}, but this node has ${ours}: ${next}`;
      this.#fail({ code: 'OTHER_CONFIGURATION', node: hello.node, message }, ready);
      return;
    }
    ready.events.push({ kind: 'handed-a-genesis', clusterId: genesis.clusterId, by: hello.node });
    this.#save({ genesis, joined: undefined }, ready);
  }

  #fail(failure: FormingFailure, ready: Ready): void {
    this.#failed = failure;
    ready.failed = failure;
  }

  #maybeCreateGenesis(ready: Ready): void {
    if (this.#genesisCreator !== this.#config.id || this.blocker() !== undefined) return;
    const members: Genesis['members'][number][] = [];
    for (const member of this.#config.configuration.members) {
      const other = this.#others.get(member.id);
      if (other === undefined) {
        members.push({ ...member, incarnation: this.#config.incarnation });
        continue;
      }
      if (!this.#isReady(other) || other.answer === undefined) return;
      members.push({ ...member, incarnation: other.answer.hello.incarnation });
    }
    // Most later identities are unused and never respond, so the wait is bounded. It pauses while an initial member
    // is not ready, because the cause, such as slow handshakes, may also delay a node that has an existing cluster.
    if (this.#laterIdentities.size > 0 && this.#discoveryTicks <= FORMING_DISCOVERY_TICKS) return;
    const text = genesisTextOf({ ...this.#config.configuration, formatVersion: GENESIS_FORMAT_VERSION, members });
    const genesis = parseGenesis(text, this.#config.hash);
    ready.events.push({ kind: 'composed', clusterId: genesis.clusterId });
    this.#save({ genesis, joined: undefined }, ready);
  }

  #save(save: FormingSave, ready: Ready): void {
    this.#genesis = save.genesis;
    this.#state = 'saving';
    ready.save = save;
  }

  /** Sends another hello, so that the other members fetch the genesis immediately. */
  #handleSaved(ready: Ready): void {
    assert(this.#state === 'saving' && this.#genesis !== undefined, 'a genesis was being saved');
    this.#state = 'formed';
    ready.formed = this.#genesis;
    ready.introduceTo.push(...this.#others.keys());
    ready.events.push({ kind: 'formed', clusterId: this.#genesis.clusterId });
  }

  #reportWaiting(ready: Ready): void {
    const waits = this.waits();
    const text = JSON.stringify(waits);
    if (text === this.#reportedWaits || waits.length === 0 || this.#state !== 'unformed') return;
    this.#reportedWaits = text;
    ready.events.push({ kind: 'waiting', waits });
  }

  #isFresh(other: PeerState): boolean {
    return other.answer !== undefined && this.#tick - other.answer.tick < FORMING_FRESH_TICKS;
  }

  /** Whether the member responded recently, has the same configuration, and has no genesis. */
  #isReady(other: PeerState): boolean {
    return this.#isFresh(other) && other.answer?.hello.state === 'unformed';
  }
}
