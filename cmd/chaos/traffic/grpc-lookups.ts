// Detects the gRPC calls, other than retries, from which the user's service learns the outcome of a write.
import { decodeReadsRequest, decodeReadsResponse, ledgerService, v1 } from '#protocol';
import { type CallFilter, type Key, keyText } from './grpc-writes.ts';
import type { Traffic } from './traffic.ts';

interface Lookup {
  keyOf(request: Uint8Array): Key | null | undefined;
  /** A key that is not found has no final outcome, because its write can still commit. */
  isFinal(response: Uint8Array): boolean;
}

const LOOKUPS: Readonly<Record<string, Lookup>> = {
  [ledgerService.resolve.path]: {
    keyOf: (request) => v1.ResolveRequest.decode(request).key,
    isFinal: (response) => !v1.ResolveResponse.decode(response).refusal,
  },
  [ledgerService.lookup.path]: {
    keyOf: (request) => v1.LookupRequest.decode(request).key,
    isFinal: (response) => Boolean(v1.LookupResponse.decode(response).committed),
  },
  [ledgerService.readAccounts.path]: {
    keyOf: (request) => v1.ReadAccountsRequest.decode(request).transaction?.key,
    isFinal: (response) => Boolean(v1.ReadAccountsResponse.decode(response).transactions?.transactions?.length),
  },
};

/** The filter for one call of the method at `path`. It changes no message. */
export function lookupFilter(path: string, traffic: Traffic): CallFilter {
  if (path === ledgerService.reads.path) return streamedLookupFilter(traffic);
  const lookup = LOOKUPS[path];
  if (lookup === undefined) return {};
  let key: Key | null | undefined;
  return {
    request(bytes) {
      key = lookup.keyOf(bytes);
      return bytes;
    },
    response(bytes) {
      if (key && lookup.isFinal(bytes)) traffic.unresolved.delete(keyText(key));
      return bytes;
    },
  };
}

/** Applies the filter of its method to each read of a Reads stream. */
function streamedLookupFilter(traffic: Traffic): CallFilter {
  const filters = new Map<number, CallFilter>();
  return {
    request(bytes) {
      const { reads, cancelled } = decodeReadsRequest(bytes);
      for (const { id, method, request } of reads) {
        const filter = method === undefined ? {} : lookupFilter(ledgerService[method].path, traffic);
        filters.set(id, filter);
        void filter.request?.(request);
      }
      for (const id of cancelled) filters.delete(id);
      return bytes;
    },
    response(bytes) {
      for (const { id, response } of decodeReadsResponse(bytes).replies) {
        if (response.length > 0) void filters.get(id)?.response?.(response);
        filters.delete(id);
      }
      return bytes;
    },
  };
}
