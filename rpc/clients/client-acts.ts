// Reports the client calls that belong in the audit log: changes to the cluster, resolved keys and copies of the data.
// A call is reported when it is answered, with its request and outcome. Keys and payloads are left out.
import type { PeerCertificate } from 'node:tls';
import {
  type Metadata,
  ServerInterceptingCall,
  type ServerInterceptingCallInterface,
  type ServerInterceptor,
  status as Status,
} from '@grpc/grpc-js';
import * as client from '@ledgerline/client/internal';
import type { ActDetails, CallerFields, ClientAct, LogRpc } from '../events.ts';
import { roleAmong } from '../tls/roles.ts';
import { BULK_READS, watchBulkRead } from './bulk-reads.ts';

type Answer =
  | client.ChangeMembersAnswer
  | client.TakeSnapshotAnswer
  | client.TransferLeadershipAnswer
  | client.ResolveAnswer
  /** A stream of data has begun. */
  | { readonly kind: 'begun' };

interface ActOfCall {
  readonly act: ClientAct['act'];
  readonly asked: (request: Buffer) => ActDetails;
  readonly answered: (response: Buffer) => Answer;
}

const begun = (): Answer => ({ kind: 'begun' });

const ACTS: Partial<Record<keyof typeof client.ledgerService, ActOfCall>> = {
  changeMembers: {
    act: 'change-members',
    asked: (request) => changeOf(client.decodeChangeMembersRequest(request).change),
    answered: (response) => client.decodeChangeMembersResponse(response).answer,
  },
  takeSnapshot: {
    act: 'take-snapshot',
    asked: (request) => ({ partition: client.decodePartitionRequest(request).partition }),
    answered: (response) => client.decodeTakeSnapshotResponse(response).answer,
  },
  transferLeadership: {
    act: 'transfer-leadership',
    asked: (request) => {
      const { partition, to } = client.decodeTransferLeadershipRequest(request);
      return to === undefined ? { partition } : { partition, to };
    },
    answered: (response) => client.decodeTransferLeadershipResponse(response).answer,
  },
  resolve: {
    act: 'settle-key',
    asked: (request) => ({ partition: client.decodeResolveRequest(request).partition }),
    answered: (response) => client.decodeResolveResponse(response).answer,
  },
  readEntries: {
    act: 'read-entries',
    asked: (request) => {
      const { partition, fromIndex } = client.decodeReadEntriesRequest(request);
      return { partition, fromIndex };
    },
    answered: begun,
  },
  fetchSnapshot: {
    act: 'read-snapshot',
    asked: (request) => {
      const { partition, index } = client.decodeFetchSnapshotRequest(request);
      return { partition, index };
    },
    answered: begun,
  },
};

/** By the path of the call. */
const ACTS_BY_PATH = new Map(
  Object.entries(client.ledgerService).flatMap(([name, { path }]) => {
    const act = ACTS[name as keyof typeof client.ledgerService];
    return act === undefined ? [] : [[path, act] as const];
  }),
);

/** Reports the calls at a port, except those that access.ts has refused. Bulk reads go to `onBulkRead`. */
export function reportActs(log: LogRpc, onBulkRead: ((read: ClientAct) => void) | undefined): ServerInterceptor {
  return ({ path }, call) => {
    const of = ACTS_BY_PATH.get(path);
    const bulkRead = BULK_READS.get(path);
    if (bulkRead !== undefined && onBulkRead !== undefined) {
      const reader = callerOf(call);
      return watchBulkRead(call, bulkRead, (read) => onBulkRead({ kind: 'client-acted', ...reader, ...read }));
    }
    // All other calls go on without a further layer.
    if (of === undefined) return call as ServerInterceptingCall;
    const caller = callerOf(call);
    let request: Buffer | undefined;
    const say = (came: Came | undefined): void => {
      if (request === undefined) return;
      if (came !== undefined) log({ kind: 'client-acted', act: of.act, ...caller, ...askedOf(of, request), ...came });
      request = undefined;
    };
    return new ServerInterceptingCall(call, {
      start: (next) =>
        next({
          onReceiveMessage: (message: Buffer, pass) => {
            request = message;
            pass(message);
          },
        }),
      sendMessage: (message: Buffer, next) => {
        next(message);
        if (request !== undefined) say(outcomeOf(of.answered(message)));
      },
      sendStatus: (status, next) => {
        next(status);
        if (status.code !== Status.OK) say(failed(status));
      },
    });
  };
}

function askedOf({ asked }: ActOfCall, request: Buffer): ActDetails {
  try {
    return asked(request);
  } catch {
    // It was refused for that.
    return {};
  }
}

/** Taken when the call starts: the client may be gone before the answer. */
function callerOf(call: ServerInterceptingCallInterface): CallerFields & { readonly remote: string } {
  return { ...callerFields(call.getAuthContext().sslPeerCertificate), remote: call.getPeer() };
}

/** Without TLS a client has no identity. */
function callerFields(certificate: PeerCertificate | undefined): CallerFields {
  if (certificate === undefined) return { role: 'unprotected' };
  return { who: client.commonNameOf(certificate), role: roleAmong(client.organizationsOf(certificate)) };
}

type Came = ActDetails & Pick<ClientAct, 'outcome' | 'reason'>;

interface SentStatus {
  readonly code: Status;
  readonly details?: string | null | undefined;
  readonly metadata?: Metadata | null | undefined;
}

/** A node that forms or shuts down does nothing: the client goes elsewhere. */
function failed({ code, details, metadata }: SentStatus): Came | undefined {
  if (code === Status.UNAVAILABLE) return undefined;
  const reason = [...(metadata?.get(client.CODE_TRAILER) ?? []), details ?? ''].join(': ');
  return { outcome: code === Status.INTERNAL ? 'unknown' : 'refused', reason };
}

function outcomeOf(answer: Answer): Came | undefined {
  switch (answer.kind) {
    case 'begun':
      return { outcome: 'begun' };
    case 'members-changed':
      return { outcome: answer.changed ? 'done' : 'unchanged' };
    case 'snapshot-point':
      return { outcome: 'done', index: answer.index };
    case 'transferred':
      return { outcome: answer.changed ? 'done' : 'unchanged', leader: answer.leader };
    case 'not-taken':
      return { outcome: 'refused', reason: `${answer.to} did not take over` };
    case 'void':
      return { outcome: 'done', offset: answer.offset };
    case 'committed':
      // The client only learned that its transaction is in the log.
      return undefined;
    case 'members-refused':
      return { outcome: 'refused', reason: `${answer.code}: ${answer.detail}` };
    case 'refused':
      if (answer.code === 'NOT_LEADER' || answer.code === 'SHUTTING_DOWN') return undefined;
      return { outcome: answer.outcome === 'unknown' ? 'unknown' : 'refused', reason: answer.code };
  }
}

function changeOf(change: client.WireMembersChange): ActDetails {
  const { kind, id: member } = change;
  switch (kind) {
    case 'add':
    case 'update':
      return { change: kind, member, peer: change.peerAddress, client: change.clientAddress };
    case 'promote':
      return { change: kind, member };
    case 'remove':
      return change.force ? { change: kind, member, force: true } : { change: kind, member };
    case 'replace':
      return { change: kind, member, by: change.by.id, peer: change.by.peerAddress, client: change.by.clientAddress };
  }
}
