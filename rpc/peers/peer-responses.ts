// Serves peer requests through `PeerRequestHandler`, and limits each response to the size of one message.

import type { PeerRequestHandler } from '../../consensus/ports/peer-requests.ts';
import { AssertionError } from '../../consensus/vocabulary/assert.ts';
import {
  ENTRY_OVERHEAD_BYTES,
  ENTRY_PAYLOAD_BYTES_MAX,
  PEER_APPEND_ENTRIES_MAX,
  PEER_SNAPSHOTS_MAX,
  READ_BYTES_MAX,
} from '../../consensus/vocabulary/limits.ts';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import type { EntryBody } from '../../consensus/vocabulary/types.ts';
import type { AskReply, PeerRequest } from './peer-requests-codec.ts';

/** Serves a validated request. If the handler rejects, the reply is `failed`. Only an `AssertionError` is rethrown. */
export async function servePeerRequest(request: PeerRequest, handler: PeerRequestHandler): Promise<AskReply> {
  try {
    return await dispatch(request, handler);
  } catch (cause) {
    if (cause instanceof AssertionError) throw cause;
    return { kind: 'failed', detail: messageOf(cause) };
  }
}

async function dispatch(request: PeerRequest, handler: PeerRequestHandler): Promise<AskReply> {
  const { partition } = request;
  switch (request.kind) {
    case 'log-end':
      return { kind: 'log-end', logEnd: await handler.logEnd(partition) };
    case 'entries': {
      const bytesMax = Math.min(request.bytesMax, READ_BYTES_MAX);
      const to = Math.min(request.to, request.from + PEER_APPEND_ENTRIES_MAX - 1);
      const entries = await handler.entries({ partition, from: request.from, to, bytesMax });
      return { kind: 'entries', entries: fittingPrefix(entries.slice(0, to - request.from + 1)) };
    }
    case 'damaged-copy':
      return { kind: 'damaged-copy', copy: await handler.damagedCopy({ partition, index: request.index }) };
    case 'committed-offset':
      return { kind: 'committed-offset', offset: await handler.committedOffset(partition) };
    case 'snapshots': {
      const snapshots = await (request.isThin ? handler.snapshots(partition, 'thin') : handler.snapshots(partition));
      return { kind: 'snapshots', snapshots: snapshots.slice(0, PEER_SNAPSHOTS_MAX) };
    }
    case 'keys': {
      const { after, through, first, last } = request;
      return { kind: 'keys', page: await handler.keys({ partition, after, through, first, last }) };
    }
    case 'snapshot-bytes': {
      const { index, position, length, isThin } = request;
      const bytes = await handler.snapshotBytes({ partition, index, position, length, ...(isThin && { isThin }) });
      return { kind: 'snapshot-bytes', bytes: bytes.subarray(0, length) };
    }
  }
}

/** The longest prefix of the entries that is certain to fit into one message, and at least one entry. */
function fittingPrefix(entries: readonly EntryBody[]): readonly EntryBody[] {
  let bytes = 0;
  for (const [at, { payload }] of entries.entries()) {
    bytes += payload.length + ENTRY_OVERHEAD_BYTES;
    if (at > 0 && bytes > ENTRY_PAYLOAD_BYTES_MAX) return entries.slice(0, at);
  }
  return entries;
}
