// The gRPC service definition for grpc-js. Every method passes raw bytes, which the codecs encode and decode on both
// sides. A server can therefore encode a message once for many readers, and a malformed message becomes an error with
// one of our codes instead of an error inside grpc-js.
import type { MethodDefinition } from '@grpc/grpc-js';

const SERVICE = 'ledgerline.client.v1.Ledger';

function raw(bytes: Buffer): Buffer {
  return bytes;
}

function method(name: string, streams: { readonly request: boolean; readonly response: boolean }): MethodDefinition<Buffer, Buffer> {
  return {
    path: `/${SERVICE}/${name}`,
    requestStream: streams.request,
    responseStream: streams.response,
    requestSerialize: raw,
    requestDeserialize: raw,
    responseSerialize: raw,
    responseDeserialize: raw,
  };
}

const UNARY = { request: false, response: false };

/** `Ledger` of client.proto, for `server.addService` and for clients. */
export const ledgerService = {
  submit: method('Submit', { request: true, response: true }),
  submitOne: method('SubmitOne', UNARY),
  tail: method('Tail', { request: false, response: true }),
  lookup: method('Lookup', UNARY),
  resolve: method('Resolve', UNARY),
  committedOffset: method('CommittedOffset', UNARY),
  describe: method('Describe', UNARY),
  activity: method('Activity', UNARY),
  digestAt: method('DigestAt', UNARY),
  readState: method('ReadState', UNARY),
  readAccounts: method('ReadAccounts', UNARY),
  reads: method('Reads', { request: true, response: true }),
  scanAccounts: method('ScanAccounts', { request: false, response: true }),
  takeSnapshot: method('TakeSnapshot', UNARY),
  transferLeadership: method('TransferLeadership', UNARY),
  changeMembers: method('ChangeMembers', UNARY),
  finalizeUpgrade: method('FinalizeUpgrade', UNARY),
  replay: method('Replay', UNARY),
  listSnapshots: method('ListSnapshots', UNARY),
  verifySnapshots: method('VerifySnapshots', UNARY),
  fetchSnapshot: method('FetchSnapshot', { request: false, response: true }),
  readEntries: method('ReadEntries', { request: false, response: true }),
};
