// The message sources for readers and backups: a snapshot file, and applied entries of every type.
import * as client from '@ledgerline/client/internal';
import type { EntriesRefusal, NodeService, PartitionService } from '../../consensus/ports/service.ts';
import { TAIL_READ_BYTES_MAX } from '../../consensus/vocabulary/limits.ts';
import { CallFailure, newestSnapshot } from './call-failure.ts';
import { snapshotDescription } from './client-calls.ts';
import { negotiateProtocol, partitionOf } from './client-session.ts';
import type { ReadSource } from './read-handler.ts';

const NOTHING = new Uint8Array(0);

/** Streams the bytes of a complete snapshot from the requested position, or requests the completion of a thin one. */
export function openSnapshot(node: NodeService, request: Buffer): ReadSource {
  const { hello, partition: number, index, position } = client.decodeFetchSnapshotRequest(request);
  const serverHello = negotiateProtocol(node, hello);
  const partition = partitionOf(node, number);
  const snapshot = partition.snapshots().find((info) => info.index === index);
  if (snapshot === undefined) {
    const unknown = (): CallFailure => {
      const known = partition.snapshots().map((info) => info.index);
      const has = known.length === 0 ? 'none' : known.join(', ');
      return new CallFailure('UNKNOWN_SNAPSHOT', `${node.id} has no snapshot at index ${index}; it has ${has}`);
    };
    if (index === 0 || index > partition.storageStatus().snapshotIndex) throw unknown();
    const empty = (hello?: typeof serverHello) => client.encodeSnapshotChunk({ hello, snapshot: undefined, position, data: NOTHING });
    return {
      partition,
      greeting: empty(serverHello),
      async next() {
        // Reading a thin snapshot starts its completion. The read rejects if there is none, or it cannot be completed.
        await partition.readSnapshot({ index, position: 0, length: 1 }).catch(() => Promise.reject(unknown()));
        throw new CallFailure('OVERLOADED', `the snapshot at index ${index} is not complete yet: ${node.id} is completing a snapshot`);
      },
      heartbeat: () => empty(),
    };
  }
  if (position > snapshot.bytes)
    throw new CallFailure('INVALID', `position ${position} is after the end of the snapshot, ${snapshot.bytes}`);
  let at = position;
  const message = (data: Uint8Array) => client.encodeSnapshotChunk({ hello: undefined, snapshot: undefined, position: at, data });
  return {
    partition,
    greeting: client.encodeSnapshotChunk({ hello: serverHello, snapshot: snapshotDescription(snapshot), position, data: NOTHING }),
    async next() {
      if (at >= snapshot.bytes) return undefined;
      const length = Math.min(TAIL_READ_BYTES_MAX, snapshot.bytes - at);
      const data = await partition.readSnapshot({ index, position: at, length });
      if (data.length === 0) throw new CallFailure('UNKNOWN_SNAPSHOT', `the snapshot at index ${index} ends before byte ${at}`);
      const chunk = message(data);
      at += data.length;
      return chunk;
    },
    heartbeat: () => message(NOTHING),
  };
}

/** Streams applied entries, up to the requested index or the current applied index, whichever is lower. */
export function openEntries(node: NodeService, request: Buffer): ReadSource {
  const { hello, partition: number, fromIndex, toIndex } = client.decodeReadEntriesRequest(request);
  const serverHello = negotiateProtocol(node, hello);
  const partition = partitionOf(node, number);
  if (fromIndex < 1) throw new CallFailure('INVALID', 'from_index is 0: entries start at 1');
  const { appliedIndex: appliedNow } = partition.status();
  const to = Math.min(toIndex ?? appliedNow, appliedNow);
  let next = fromIndex;
  const message = (fields: Pick<client.EntriesMessage, 'hello' | 'entries'>) =>
    client.encodeEntriesMessage({ ...fields, appliedIndex: partition.status().appliedIndex });
  return {
    partition,
    greeting: message({ hello: serverHello, entries: [] }),
    async next(release) {
      if (next > to) return undefined;
      const entries = await partition.readEntries({ fromIndex: next, bytesMax: TAIL_READ_BYTES_MAX }, release);
      if ('kind' in entries) throw refused(partition, entries);
      const wanted = entries.filter(({ index }) => index <= to);
      const last = wanted.at(-1);
      // Applied entries can be missing only during shutdown.
      if (last === undefined) throw new CallFailure('SHUTTING_DOWN', `the entry at index ${next} cannot be read now`);
      next = last.index + 1;
      return message({ hello: undefined, entries: wanted });
    },
    heartbeat: () => message({ hello: undefined, entries: [] }),
  };
}

function refused(partition: PartitionService, refusal: EntriesRefusal): CallFailure {
  if (refusal.code !== 'COMPACTED') return new CallFailure('SHUTTING_DOWN', `the entries cannot be read now: ${refusal.code}`);
  const firstIndex = refusal.index ?? partition.storageStatus().firstIndex;
  return new CallFailure('COMPACTED', `entries below index ${firstIndex} were compacted: start from a snapshot`, {
    index: firstIndex,
    snapshot: newestSnapshot(partition),
  });
}
