// The metadata of the connect option `reconcile`, and of the URL parameter `drill`: see "The pause" and "Drills" in
// client.proto. The SDK attaches it, and the node reads it.
import { type ClientOptions, InterceptingCall, type Interceptor, type Metadata } from '@grpc/grpc-js';
import { invalid } from '../api/errors.ts';
import { shown } from '../input/arguments.ts';

const RECONCILE_KEY = 'ledgerline-reconcile';
const DRILL_KEY = 'ledgerline-drill';

/** The hidden property of a client behind `isOnDrill`. */
export const IS_DRILL = Symbol.for('ledgerline.isDrill');

/** Makes a gRPC client attach the key to every call and stream. */
function withKey(options: ClientOptions, key: string): ClientOptions {
  const attach: Interceptor = (callOptions, nextCall) =>
    new InterceptingCall(nextCall(callOptions), {
      start: (metadata, listener, next) => {
        metadata.set(key, 'true');
        next(metadata, listener);
      },
    });
  return { ...options, interceptors: [...(options.interceptors ?? []), attach] };
}

/** Throws INVALID. */
export function withReconcile(options: ClientOptions, { reconcile = false }: { readonly reconcile?: boolean | undefined }): ClientOptions {
  if (typeof reconcile !== 'boolean') throw invalid(`reconcile must be true or false, not ${shown(reconcile)}`);
  return reconcile ? withKey(options, RECONCILE_KEY) : options;
}

export function withDrill(options: ClientOptions, { isDrill }: { readonly isDrill?: true }): ClientOptions {
  return isDrill ? withKey(options, DRILL_KEY) : options;
}

/** Whether a call asks for the exemption from the pause. */
export function readReconcile(metadata: Metadata): boolean {
  return metadata.get(RECONCILE_KEY).includes('true');
}

/** Whether the nodes report a drill. The URL does not prove that, because earlier releases ignore its metadata. */
export function isOnDrill(ledger: { readonly cluster: string }): boolean {
  return Reflect.get(ledger, IS_DRILL) === true;
}

/** Whether a call asks for a drill. */
export function readDrill(metadata: Metadata): boolean {
  return metadata.get(DRILL_KEY).includes('true');
}
