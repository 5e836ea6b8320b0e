// What the handler of a call needs to know about its caller: whether a grant restricts it, and how to audit a refusal.
// See "Scoped callers" in client.proto. The partition checks the grant itself.
import { type ByteString, byteStringOf, type WireRefusal } from '#protocol';
import type { EntryRef, Refusal } from '../../consensus/vocabulary/types.ts';
import type { LogRpc } from '../events.ts';
import { type Denied, roleRefusal } from '../role-refusal.ts';
import { hasRole, type Permission } from '../roles.ts';
import { safeText } from '../safe-status.ts';
import { type CallerContext, type ClientIdentity, callerOf, contextOf, type IdentifiedCall } from './caller.ts';

export class CallRights {
  readonly caller: ClientIdentity;
  /** The name of the caller, or of the party that it acts for. Empty if it has none. */
  readonly callerName: ByteString;
  /** The name of the caller's grant, if it is scoped. */
  readonly scope: ByteString | undefined;
  /** The call is exempt from the pause after a restore. */
  readonly isReconciling: boolean;
  readonly #context: CallerContext;
  readonly #name: string;
  readonly #log: LogRpc;
  #lastEntry: EntryRef | undefined;

  /** `name` is that of the method. */
  constructor(call: IdentifiedCall, name: string, log: LogRpc) {
    this.caller = callerOf(call);
    const { who = '', onBehalfOf, role } = this.caller;
    this.callerName = byteStringOf(onBehalfOf ?? who);
    this.scope = role === 'scoped' ? this.callerName : undefined;
    this.isReconciling = this.caller.reconcile === true;
    this.#context = contextOf(call);
    this.#name = name.charAt(0).toUpperCase() + name.slice(1);
    this.#log = log;
  }

  /** Checks the roles of the caller and its proxy, for a request that needs more than its method does. */
  refusal(action: string, permission: Permission): (WireRefusal & Denied) | undefined {
    const { certified, onBehalfOf } = this.#context;
    const isLimitedByProxy = certified !== undefined && onBehalfOf !== undefined && !hasRole(certified.role, permission.role);
    // The partition checks every other request of a scoped caller.
    if (this.scope !== undefined && !isLimitedByProxy) return undefined;
    const denied = roleRefusal(action, permission, this.#context);
    return denied && { kind: 'refused', code: 'FORBIDDEN', outcome: 'none', ...denied };
  }

  /** Logs a submit stream that is exempt from the pause, because its transactions do not show that. */
  auditExemption(partition: number): void {
    if (this.isReconciling) this.#log({ kind: 'client-acted', act: 'reconcile', ...this.caller, partition, outcome: 'begun' });
  }

  /** Returns `answer`, and logs it if it is FORBIDDEN. */
  audited<Answer extends { readonly kind: string }>(answer: Answer): Answer {
    const { code, detail = '' } = answer as Partial<Refusal>;
    if (code === 'FORBIDDEN') this.#log({ kind: 'client-refused', ...this.caller, call: this.#name, code, detail: safeText(detail) });
    return answer;
  }

  /** Replaces the digest with zeros. Consecutive values of one entry share the result, so that it is sent once. */
  withoutDigest<Value extends { readonly entry: EntryRef }>(value: Value): Value {
    const { index, digest } = value.entry;
    if (this.#lastEntry?.index !== index) this.#lastEntry = { index, digest: new Uint8Array(digest.length) };
    return { ...value, entry: this.#lastEntry };
  }
}
