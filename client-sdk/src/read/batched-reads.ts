// Batches concurrent reads of state keys, accounts or offsets in a partition. Reads that start in the same event-loop
// iteration share a request, and each keeps its own deadline and signal. A read never joins a request that has been
// sent, because its response could predate the read.
import type { ErrorCode } from '../api/api.ts';
import { LedgerlineError } from '../api/errors.ts';
import { CallScope, type ClientContext } from '../cluster/call-scope.ts';

/** The maximum number of keys in a shared request. With 100 or more, a node would audit it as a bulk read. */
const SHARED_KEYS_MAX = 99;
/** The errors that one member, or the combined size, can cause. Each member is then sent again on its own. */
const MEMBER_ERRORS: readonly ErrorCode[] = ['TOO_LARGE', 'FORBIDDEN', 'INVALID'];

export interface KeysRead<Key> {
  readonly keys: readonly Key[];
  /** If false, the leader responds without ReadIndex, from a state that includes all commits known to this client. */
  readonly isLinearizable: boolean;
  readonly scope: CallScope;
}

/** One value for each key, all at one offset. */
export interface ReadValues<Value> {
  readonly values: readonly Value[];
  readonly offset: number;
}

type Fetch<Key, Value> = (read: KeysRead<Key>) => Promise<ReadValues<Value>>;

interface Member<Key, Value> extends KeysRead<Key> {
  readonly resolve: (values: ReadValues<Value>) => void;
  readonly reject: (error: unknown) => void;
  request: SharedRequest | undefined;
  isSettled: boolean;
}

interface SharedRequest {
  readonly scope: CallScope;
  /** The number of members that are still waiting for the response. */
  waiting: number;
}

export class BatchedReads<Key, Value> {
  readonly #context: ClientContext;
  readonly #partition: number;
  readonly #fetch: Fetch<Key, Value>;
  readonly #keysMax: number;
  #unsent: Member<Key, Value>[] = [];
  #requestsInFlight = 0;

  constructor(context: ClientContext, partition: number, fetch: Fetch<Key, Value>, keysMax = SHARED_KEYS_MAX) {
    this.#keysMax = keysMax;
    this.#context = context;
    this.#partition = partition;
    this.#fetch = fetch;
  }

  read({ keys, isLinearizable, scope }: KeysRead<Key>): Promise<ReadValues<Value>> {
    return new Promise((resolve, reject) => {
      scope.check();
      const member: Member<Key, Value> = { keys, isLinearizable, scope, resolve, reject, request: undefined, isSettled: false };
      scope.onEnd(() => leave(member));
      if (this.#unsent.push(member) > 1) return;
      // An idle client waits only for the pending promise callbacks.
      if (this.#requestsInFlight === 0) queueMicrotask(() => process.nextTick(() => this.#flush()));
      else setImmediate(() => this.#flush());
    });
  }

  #flush(): void {
    const unsent = this.#unsent;
    this.#unsent = [];
    for (const isLinearizable of [false, true]) {
      let members: Member<Key, Value>[] = [];
      let keyCount = 0;
      for (const member of unsent) {
        if (member.isLinearizable !== isLinearizable || member.isSettled) continue;
        if (keyCount + member.keys.length > this.#keysMax && members.length > 0) {
          void this.#send(members, isLinearizable);
          members = [];
          keyCount = 0;
        }
        members.push(member);
        keyCount += member.keys.length;
      }
      if (members.length > 0) void this.#send(members, isLinearizable);
    }
  }

  /** Settles every member, and never rejects. */
  async #send(members: readonly Member<Key, Value>[], isLinearizable: boolean): Promise<void> {
    const partition = this.#partition;
    const keys: Key[] = [];
    // The request ends with the last read that shares it, so its own deadline only sets the timeouts of its attempts.
    let deadlineMs = 1;
    for (const member of members) {
      for (const key of member.keys) keys.push(key);
      deadlineMs = Math.max(deadlineMs, Math.ceil(member.scope.remainingMs));
    }
    const scope = new CallScope(this.#context, { deadlineMs }, { partition });
    const request = { scope, waiting: members.length };
    for (const member of members) member.request = request;
    this.#requestsInFlight++;
    try {
      const answer = await this.#fetch({ keys, isLinearizable, scope });
      let from = 0;
      for (const member of members) {
        member.isSettled = true;
        member.resolve({ values: answer.values.slice(from, from + member.keys.length), offset: answer.offset });
        from += member.keys.length;
      }
    } catch (error) {
      const retriesSeparately = members.length > 1 && LedgerlineError.is(error) && MEMBER_ERRORS.includes(error.code);
      for (const member of members) {
        if (member.isSettled) continue;
        if (retriesSeparately) void this.#send([member], isLinearizable);
        else {
          member.isSettled = true;
          member.reject(error);
        }
      }
    } finally {
      this.#requestsInFlight--;
      scope.dispose();
    }
  }
}

/** Removes a member whose call has timed out or was cancelled. Its error reports what delayed the shared request. */
function leave<Key, Value>(member: Member<Key, Value>): void {
  const { request, scope } = member;
  if (member.isSettled) return;
  member.isSettled = true;
  if (request !== undefined) {
    scope.attempts = request.scope.attempts;
    scope.lastBusy = request.scope.lastBusy;
    scope.lastFailure = request.scope.lastFailure;
  }
  member.reject(scope.failure());
  if (request === undefined || --request.waiting > 0) return;
  if (scope.hasExpired) request.scope.onTime();
  else request.scope.onAbort(undefined);
}
