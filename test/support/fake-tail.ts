// The tail streams of a fake node: its log in batches of three, with scripted faults.

import { Metadata, type ServerWritableStream, status } from '@grpc/grpc-js';
import type { SnapshotPosition } from '@ledgerline/client';
import {
  type ServerHello,
  SNAPSHOT_INDEX_TRAILER,
  SNAPSHOT_OFFSET_TRAILER,
  type StatusCode,
  splitTransactions,
  type TailBatch,
} from '@ledgerline/client/internal';
import { storedOutcome } from '#model/outcome-reader.js';
import { fieldReaderOf } from '../../consensus/vocabulary/posted.ts';
import { type ScannedEntry, TailSelection } from '../../rpc/clients/tail-selection.ts';
import { decodeTailRequest, encodeTailMessage } from '../../rpc/protocol/tail-codec.ts';
import type { FakeNode } from './fake-server.ts';

export interface TailStatus {
  readonly code: StatusCode;
  readonly offset?: number;
  readonly snapshot?: SnapshotPosition;
}

function refuse(call: ServerWritableStream<Buffer, Buffer>, { code, offset, snapshot }: TailStatus): void {
  const metadata = new Metadata();
  metadata.set('ledgerline-code', code);
  if (offset !== undefined) metadata.set('ledgerline-offset', String(offset));
  if (snapshot !== undefined) {
    metadata.set(SNAPSHOT_INDEX_TRAILER, String(snapshot.index));
    metadata.set(SNAPSHOT_OFFSET_TRAILER, String(snapshot.offset));
  }
  call.emit('error', { code: status.OUT_OF_RANGE, details: 'scripted', metadata });
}

function isRefused(node: FakeNode, call: ServerWritableStream<Buffer, Buffer>, fromOffset: number): boolean {
  const offset = node.hole !== undefined && fromOffset >= node.hole.from ? node.hole.to + 1 : node.firstOffset;
  const refusal = node.tailStatus ?? (fromOffset < offset ? { code: 'COMPACTED' as const, offset } : undefined);
  if (refusal !== undefined) refuse(call, refusal);
  return refusal !== undefined;
}

export function serveTail(node: FakeNode, call: ServerWritableStream<Buffer, Buffer>): void {
  node.tails++;
  if (node.isSilent) return;
  const { hello: client, fromOffset, toOffset, partition, filter, omitData } = decodeTailRequest(call.request);
  if ((client?.protocolMin ?? 0) > node.cluster.protocol) {
    refuse(call, { code: 'VERSION_SKEW' });
    return;
  }
  // It sends the data anyway, as if a proxy had dropped the field.
  if (omitData) node.tailsWithoutData++;
  if (isRefused(node, call, fromOffset)) return;
  const selection = filter === undefined || node.ignoresFilters ? undefined : new TailSelection(filter, toOffset);
  let next = fromOffset;
  let messages = 0;
  let hello: ServerHello | undefined = node.hello;
  let isOver = false;
  let isWritable = true;
  const send = (batches: readonly TailBatch[]): void => {
    isWritable = call.write(
      encodeTailMessage({
        hello,
        partition,
        appliedOffset: node.applied(partition),
        leader: node.isCutOff ? undefined : node.cluster.leader || undefined,
        batches,
      }),
    );
    hello = undefined;
  };
  const heldUntil = performance.now() + node.tailHoldMs;
  const isHeld = (): boolean => performance.now() < heldUntil;
  const pump = (): void => {
    while (
      !isOver &&
      !isHeld() &&
      isWritable &&
      !node.isSilent &&
      next <= node.applied(partition) &&
      (toOffset === undefined || next <= toOffset)
    ) {
      isOver = node.hole?.from === next && isRefused(node, call, next);
      if (isOver) return;
      const batches: TailBatch[] = [];
      while (batches.length < node.tailBatches && next <= node.applied(partition)) {
        const batch = batchAt(node, next, { partition, isFirst: messages === 0 && batches.length === 0 });
        batches.push(node.tailScript?.(batch) ?? batch);
        next = batch.firstOffset + batch.count;
      }
      const selected = selection?.select(batches.map(scanned)) ?? batches;
      if (selected.length === 0) continue;
      if (messages !== node.tailLost) send(selected);
      messages++;
      if (node.tailCut !== undefined && messages >= node.tailCut) {
        isOver = true;
        call.emit('error', { code: status.UNAVAILABLE, details: 'scripted cut' });
      }
    }
    if (!isOver && toOffset !== undefined && next > toOffset) {
      isOver = true;
      const untold = selection?.takeUnreported() ?? [];
      if (untold.length > 0) send(untold);
      call.end();
    }
  };
  send([]);
  node.heartbeats(call, () => {
    if (!isOver && !isHeld()) send(selection?.takeUnreported() ?? []);
    pump();
  });
  call.on('drain', () => {
    isWritable = true;
    pump();
  });
  const stop = node.cluster.logOf(partition).onAppend(pump);
  for (const event of ['cancelled', 'error', 'close', 'finish']) call.on(event, stop);
  pump();
}

function scanned({ transactions, outcomes, ...entry }: TailBatch): ScannedEntry {
  const rows = splitTransactions(transactions).map((transaction, position) => {
    const outcome = outcomes?.[position] ?? new Uint8Array(0);
    return { transaction, outcome, fieldReader: () => fieldReaderOf(transaction), decodeOutcome: () => storedOutcome(outcome) };
  });
  return { ...entry, rows };
}

/** Batches are aligned to three transactions, so the first batch of a stream may start before the requested offset. */
function batchAt(
  node: FakeNode,
  offset: number,
  { partition, isFirst }: { readonly partition: number; readonly isFirst: boolean },
): TailBatch {
  const first = isFirst ? offset - ((offset - 1) % 3) : offset;
  const transactions = node.transactions(partition).slice(first - 1, Math.min(first + 2 - ((first - 1) % 3), node.applied(partition)));
  return {
    firstOffset: first,
    index: Math.ceil(first / 3),
    term: 1,
    timestamp: first,
    count: transactions.length,
    digest: node.digestOf(Math.ceil(first / 3)),
    selection: undefined,
    transactions: Buffer.concat(transactions),
  };
}
