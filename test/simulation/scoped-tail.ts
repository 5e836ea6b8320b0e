// The tail of a scoped caller. It drives the selection of a simulated node as the tail handler does, and compares every
// batch with the model. A stream stays on its node while grants and leaders change, and often starts in the past.
import { byteStringOf, decodeAccountOutcome, decodeAnnotations, type TailBatch, textOfBytes, v1 } from '@ledgerline/client/internal';
import type { Random } from '../../cmd/shared/random.ts';
import { ArchiveUnavailableError } from '../../consensus/ports/archive.ts';
import type { PartitionService } from '../../consensus/ports/service.ts';
import type { Entry, NodeId, Refusal } from '../../consensus/vocabulary/types.ts';
import { ScopedSelection } from '../../rpc/clients/scoped-selection.ts';
import { withAssets } from '../../rpc/clients/tail-selection.ts';
import type { Scope } from '../support/grant-model.ts';
import { refundLinksOf } from '../support/refund-model.ts';
import { FORBIDDEN } from '../support/scoped-results.ts';
import { isDelivered, mayTail, someConditions, type TailConditions } from '../support/tail-model.ts';
import { show } from './account-checker.ts';
import { detailsOf, encodedTagsOf } from './account-wire.ts';
import type { PartitionChecker } from './checkers.ts';
import type { ClientLink } from './client-link.ts';
import type { CommittedTransaction } from './committed-log.ts';
import type { Coverage } from './coverage.ts';
import { GrantChecker } from './grant-checker.ts';
import type { Report } from './violation.ts';

const CALL_MS = 1_000;
const READ_BYTES = 1_024;
/** The chance that the caller closes its stream after a read. */
const CLOSE_SHARE = 0.04;
/** The chance that a stream starts in the archive, if its node has compacted its log. */
const ARCHIVE_SHARE = 0.6;

export interface ScopedTailOptions {
  readonly checker: PartitionChecker;
  readonly link: Pick<ClientLink, 'call'>;
  readonly nodes: () => readonly NodeId[];
  readonly random: Random;
  readonly report: Report;
  readonly coverage: Coverage;
}

interface Stream {
  readonly node: NodeId;
  /** A restart of the node replaces it, which ends the stream. */
  readonly service: PartitionService;
  readonly selection: ScopedSelection;
  readonly conditions: TailConditions;
  /** The committed offset of the cluster when the call arrived, and the node's term when the stream opened. */
  readonly floor: number;
  readonly term: number;
  /** The next offset to read. */
  next: number;
  /** The last offset that a batch has covered. */
  reported: number | undefined;
}

export class ScopedTail {
  readonly #caller: string;
  readonly #options: ScopedTailOptions;
  readonly #grants: GrantChecker;
  #stream: Stream | undefined;
  /** Where the next stream usually resumes. */
  #checkpoint = 0;

  constructor(caller: string, options: ScopedTailOptions) {
    this.#caller = caller;
    this.#options = options;
    this.#grants = new GrantChecker(options);
  }

  /** Opens a stream on a random node, or lets the open one read once. */
  async follow(): Promise<void> {
    const { link, random, nodes } = this.#options;
    const stream = this.#stream;
    const node = stream?.node ?? random.pick(nodes());
    const open = await link.call(node, CALL_MS, async (service) => {
      if (stream === undefined) return this.#open(node, service);
      return service === stream.service && (await this.#read(stream)) ? stream : undefined;
    });
    this.#checkpoint = stream?.reported ?? this.#checkpoint;
    this.#stream = typeof open === 'string' || random.chance(CLOSE_SHARE) ? undefined : open;
  }

  async #open(node: NodeId, service: PartitionService): Promise<Stream | undefined> {
    const { checker, random } = this.#options;
    const { accounts, lastOffset: floor } = checker.committed;
    const conditions = someConditions(accounts.model, random);
    const { tags = {}, assets: _, ...lists } = conditions;
    const filter = { types: [], headers: [], lockPrefixes: [], ...lists, tags: encodedTagsOf(tags) };
    const selection = await ScopedSelection.open(service, byteStringOf(this.#caller), { filter, toOffset: undefined });
    const isRefused = 'code' in selection;
    if (isRefused && selection.code !== FORBIDDEN) return undefined;
    const status = service.status();
    const call = { caller: this.#caller, node, status, floor, kind: 'start of a tail', asked: conditions } as const;
    this.#grants.check(call, isRefused ? FORBIDDEN : undefined, (scope) => (mayTail(scope, conditions) ? undefined : FORBIDDEN));
    if (isRefused) return undefined;
    const [first, local] = [service.firstOffset(), service.logBase().nextOffset];
    const usual = random.pick([this.#checkpoint, this.#checkpoint, floor, random.integer(0, floor)]);
    const after = first < local && random.chance(ARCHIVE_SHARE) ? random.integer(first, local - 1) - 1 : usual;
    return { node, service, selection, conditions, floor, term: status.term, next: after + 1, reported: undefined };
  }

  /** Returns whether the stream stays open. */
  async #read(stream: Stream): Promise<boolean> {
    const { service, selection, conditions } = stream;
    const { appliedOffset } = service.status();
    if (stream.next < service.firstOffset()) {
      // The caller moves its checkpoint past what was compacted.
      stream.reported = service.firstOffset() - 1;
      return false;
    }
    const baseIndex = service.logBase().index;
    const entries = await service.readApplied({ fromOffset: stream.next, bytesMax: READ_BYTES }).catch((error: unknown) => {
      if (error instanceof ArchiveUnavailableError) return [];
      throw error;
    });
    // A stream without new entries must also end when it loses its rights.
    const selected = entries.length === 0 ? (selection.check() ?? []) : selection.select(entries);
    const batches = 'code' in selected || conditions.assets !== true ? selected : withAssets(selected, service);
    if ('code' in batches && batches.code !== FORBIDDEN) return false;
    const last = entries.at(-1);
    if (last !== undefined) stream.next = last.firstOffset + last.count;
    // The grant is at least as recent as the call, as what the node had applied, and as the entries.
    const floor = Math.max(stream.floor, appliedOffset, last === undefined ? 0 : stream.next - 1);
    const isArchived = entries.some(({ index }) => index <= baseIndex);
    const source = isArchived ? 'from the archive' : service.status().role === 'leader' ? 'on a leader' : 'on a follower';
    this.#check(stream, { entries, batches, floor, source });
    return !('code' in batches);
  }

  #check(stream: Stream, { entries, batches, floor, source }: Read): void {
    const { checker, coverage, random } = this.#options;
    const { node, service, conditions } = stream;
    const status = service.status();
    const asked = { ...conditions, entries: entries.map(({ index }) => index) };
    const found = 'code' in batches ? FORBIDDEN : batches.flatMap(deliveriesOf);
    this.#grants.check({ caller: this.#caller, node, status, floor, kind: `tail ${source}`, asked }, found, (scope) => {
      if (!mayTail(scope, conditions)) return FORBIDDEN;
      return entries.flatMap(({ firstOffset, count }) =>
        expectedOf(scope, checker.committed.transactions.slice(firstOffset, firstOffset + count), conditions),
      );
    });
    const [first, present] = [stream.floor, floor].map((offset) => checker.committed.accounts.scopeAt(this.#caller, offset).grant);
    if ('code' in batches) coverage.hit(`tails: ends ${present === undefined ? 'by a revocation' : 'by an unreadable account'}`);
    else this.#checkProgress(stream, random.chance(0.5) ? [...batches, ...stream.selection.takeUnreported()] : batches);
    if (found === FORBIDDEN || found.length === 0) return;
    if (first !== present) coverage.hit(`tails: delivers ${source} after a change of the grant`);
    if (status.term !== stream.term) coverage.hit('tails: delivers after a failover');
    for (const name of Object.keys(conditions)) coverage.hit(`tails: delivers with ${name}`);
  }

  /** The batches cover the log without a gap, also where everything is hidden, and none has a digest. */
  #checkProgress(stream: Stream, batches: readonly TailBatch[]): void {
    for (const { firstOffset, count, selection, digest = [] } of batches) {
      const isContiguous = selection !== undefined && selection.fromOffset === (stream.reported ?? firstOffset - 1) + 1;
      if (!isContiguous) this.#options.report('offsets', `${stream.node} sends ${show(selection)} after offset ${stream.reported}`);
      if (digest.some((byte) => byte !== 0)) this.#options.report('grants', `${stream.node} sends a digest to ${this.#caller}`);
      stream.reported = firstOffset + count - 1;
    }
  }
}

interface Read {
  readonly entries: readonly Entry[];
  readonly batches: readonly TailBatch[] | Refusal;
  /** The earliest offset whose grant may have been applied. */
  readonly floor: number;
  readonly source: 'on a leader' | 'on a follower' | 'from the archive';
}

/** The fields that each transaction has on the wire, by the generated decoder. */
function wireFieldsOf(transactions: Uint8Array): [string, string][][] {
  return v1.TailBatch.decode(Buffer.from(transactions)).transactions.map((transaction) =>
    Object.entries(transaction).flatMap(([name, value]): [string, string][] => (value.length === 0 ? [] : [[name, show(value)]])),
  );
}

function deliveriesOf({ firstOffset, timestamp, selection, transactions, outcomes = [], assets = [], scope }: TailBatch): unknown[] {
  const fields = wireFieldsOf(transactions);
  if (fields.length === 0) return [];
  const delivered = fields.map((_, at) => {
    // Nothing may remain of an outcome, such as that of `closePeriod`.
    const outcome = outcomes[at] ?? new Uint8Array(0);
    const { effectiveAt, tags, changed, reverses, refundedLegs, forcedLegs, attempt, ...links } = detailsOf(outcome, timestamp);
    return {
      offset: firstOffset + (selection?.positions[at] ?? at),
      fields: fields[at],
      outcome: decodeAccountOutcome(outcome),
      caller: decodeAnnotations(outcome).caller || undefined,
      ...{ effectiveAt, tags, changed, forcedLegs, attempt },
      reverses: reverses.map(({ key, offset }) => ({ key: key || undefined, offset })),
      ...refundLinksOf(links, ({ key, offset }) => ({ key: key || undefined, offset })),
      refundedLegs,
    };
  });
  const assetsById = Object.fromEntries(assets.map(({ id, asset }) => [textOfBytes(id), textOfBytes(asset)]));
  return [{ delivered, assets: assetsById, keyPrefix: scope && textOfBytes(scope.keyPrefix) }];
}

/** Like `deliveriesOf`, from the model and the transactions of one entry. */
function expectedOf(scope: Scope, logged: readonly (CommittedTransaction | undefined)[], conditions: TailConditions): unknown[] {
  const assets: [string, string | undefined][] = [];
  const delivered = logged.flatMap((transaction) => {
    const version = transaction?.outcome?.version;
    const visible = version && isDelivered(scope, version, conditions) ? scope.visibleVersion(version) : undefined;
    if (transaction === undefined || version === undefined || visible === undefined) return [];
    const { offset, outcome, effectiveAt, attempt, books } = version;
    const { isFull, tags = {}, legs, balances, holds, changed, forcedLegs, reverses } = visible;
    const isShown = ([name]: [string, string]): boolean =>
      scope.owns(version) || (isFull ? name !== 'locks' && name !== 'deltas' : name === 'type');
    const created = 'created' in outcome ? outcome.created.filter((id) => isFull || scope.has('read', id)) : [];
    for (const { from, to } of conditions.assets ? [...legs, ...holds] : [])
      for (const id of [from, to]) assets.push([id, books.accounts.get(id)?.asset]);
    return {
      offset,
      fields: wireFieldsOf(Buffer.from(transaction.bytes, 'latin1'))[0]?.filter(isShown),
      outcome: 'declined' in outcome ? { declined: scope.visibleDecline(outcome.declined, version) } : { legs, balances, holds, created },
      caller: isFull ? version.scope : undefined,
      ...{ effectiveAt, tags, changed, forcedLegs, attempt, reverses },
      ...refundLinksOf(visible),
      refundedLegs: visible.refundedLegs,
    };
  });
  if (delivered.length === 0) return [];
  return [{ delivered, assets: Object.fromEntries(assets), keyPrefix: scope.grant?.keyPrefix }];
}
