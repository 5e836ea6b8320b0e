// The metadata of the connect option `reconcile`, and of the URL parameter `drill`: see "The pause" and "Drills" in
// client.proto. The SDK attaches it, and the node reads it.
import { type ClientOptions, InterceptingCall, type Interceptor, type Metadata } from '@grpc/grpc-js';
import type { DescribeResponse } from '../../protocol/codec-describe.ts';
import { invalid } from '../api/errors.ts';
import { shown } from '../input/arguments.ts';

const RECONCILE_KEY = 'ledgerline-reconcile';
const DRILL_KEY = 'ledgerline-drill';

/** The hidden property of a client behind `reportedKindOf`. */
export const RESTORE_KIND = Symbol.for('ledgerline.restoreKind');

/** How a cluster was restored, according to its nodes. A URL proves nothing: earlier releases ignore its metadata. */
export interface ReportedKind {
  readonly wasPaused: boolean;
  readonly isDrill: boolean;
}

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

export function kindIn({ partitions, isDrill = false }: DescribeResponse): ReportedKind {
  return { wasPaused: partitions.some(({ pause }) => pause !== undefined), isDrill };
}

export function reportedKindOf(ledger: { readonly cluster: string }): ReportedKind {
  return Reflect.get(ledger, RESTORE_KIND);
}

/** Whether a call asks for a drill. */
export function readDrill(metadata: Metadata): boolean {
  return metadata.get(DRILL_KEY).includes('true');
}
