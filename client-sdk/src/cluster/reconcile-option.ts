// The metadata of the connect option `reconcile`: see "The pause" in client.proto. The SDK attaches it, and the node
// reads it.
import { type ClientOptions, InterceptingCall, type Interceptor, type Metadata } from '@grpc/grpc-js';
import { invalid } from '../api/errors.ts';
import { shown } from '../input/arguments.ts';

const KEY = 'ledgerline-reconcile';

const attach: Interceptor = (options, nextCall) =>
  new InterceptingCall(nextCall(options), {
    start: (metadata, listener, next) => {
      metadata.set(KEY, 'true');
      next(metadata, listener);
    },
  });

/** Makes a gRPC client attach the metadata to every call and stream, if `reconcile` is true. Throws INVALID. */
export function withReconcile(options: ClientOptions, { reconcile = false }: { readonly reconcile?: boolean | undefined }): ClientOptions {
  if (typeof reconcile !== 'boolean') throw invalid(`reconcile must be true or false, not ${shown(reconcile)}`);
  return reconcile ? { ...options, interceptors: [...(options.interceptors ?? []), attach] } : options;
}

/** Whether a call asks for the exemption from the pause. */
export function readReconcile(metadata: Metadata): boolean {
  return metadata.get(KEY).includes('true');
}
