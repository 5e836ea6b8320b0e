// Checks the responses to scoped callers against the model of grants. A response must be correct at one offset between
// the arrival of its call and the response. A call that arrives after a revocation has committed thus cannot succeed,
// and one that arrives after a grant cannot be refused. account-checker.ts checks what scoped callers commit.
import { isDeepStrictEqual } from 'node:util';
import { decodeAccountOutcome, textOfBytes } from '@ledgerline/client/internal';
import type { PartitionStatus } from '../../consensus/ports/service.ts';
import type { NodeId, RefusalCode, ResolveResult, SubmitResult } from '../../consensus/vocabulary/types.ts';
import type { Scope, Write } from '../support/grant-model.ts';
import { comparable, FORBIDDEN } from '../support/scoped-results.ts';
import { show } from './account-checker.ts';
import type { PartitionChecker } from './checkers.ts';
import { textOf } from './committed-log.ts';
import type { Coverage } from './coverage.ts';
import type { Report } from './violation.ts';
import type { PreparedTransaction } from './workload.ts';

/** The refusals that reveal the result of a key. */
const KEY_RESULTS: readonly RefusalCode[] = ['DECLINED', 'VOID', 'KEY_REUSED'];

export interface ScopedCall {
  readonly caller: string;
  readonly node: NodeId;
  /** The status of the node when it responded. */
  readonly status: PartitionStatus;
  /** The committed offset of the cluster when it arrived. */
  readonly floor: number;
  /** Its kind, for coverage. */
  readonly kind: 'submit' | 'duplicate' | 'resolve' | 'read' | 'read on a follower' | 'start of a tail' | `tail ${string}`;
  /** Its description, for the report of a violation. */
  readonly asked: unknown;
}

interface ScopedAttempt extends Pick<ScopedCall, 'node' | 'floor'> {
  readonly transaction: PreparedTransaction;
}

interface Answer<Result> extends Pick<ScopedCall, 'status'> {
  readonly result: Result;
}

export class GrantChecker {
  readonly #checker: PartitionChecker;
  readonly #report: Report;
  readonly #coverage: Coverage;

  constructor({ checker, report, coverage }: { readonly checker: PartitionChecker; readonly report: Report; readonly coverage: Coverage }) {
    this.#checker = checker;
    this.#report = report;
    this.#coverage = coverage;
  }

  /** `expected` returns the correct response at an offset, or `FORBIDDEN`. */
  check(
    { caller, node, status, floor, kind, asked }: ScopedCall,
    found: unknown,
    expected: (scope: Scope, offset: number) => unknown,
  ): void {
    this.#checker.acknowledges(node, 0, status);
    const { accounts, lastOffset } = this.#checker.committed;
    const offsets = Array.from({ length: lastOffset - floor + 1 }, (_, at) => floor + at);
    const [first, last] = [accounts.scopeAt(caller, floor), accounts.scopeAt(caller, lastOffset)];
    const result = found === FORBIDDEN ? 'refused' : 'allowed';
    this.#coverage.hit(`grants: ${kind} ${result}`);
    if (first.grant !== last.grant) this.#coverage.hit(`grants: ${kind} races with a ${last.grant === undefined ? 'revocation' : 'grant'}`);
    if (offsets.some((offset) => isDeepStrictEqual(comparable(found), comparable(expected(accounts.scopeAt(caller, offset), offset)))))
      return;
    const correct = `${show(expected(first, floor))} with ${show(first.grant)}`;
    this.#report(
      'grants',
      `on ${node}, ${caller} gets ${show(found)} for ${show(asked)} at offsets ${floor}..${lastOffset}, not ${correct}`,
    );
  }

  submitAnswered({ transaction, node, floor }: ScopedAttempt, { result, status }: Answer<SubmitResult>): void {
    const { key, submission } = transaction;
    const isForbidden = result.kind === 'refused' && result.code === FORBIDDEN;
    if (result.kind === 'refused' && !isForbidden && !KEY_RESULTS.includes(result.code)) return;
    this.#checker.acknowledges(node, 0, status);
    const { accounts, byKey } = this.#checker.committed;
    const content = textOf(submission.content);
    const { operations = [] } = accounts.requestOf({ key, content }) ?? {};
    const write: Write = { key, operations, usesState: submission.locks.length > 0 || submission.hasDeltas };
    const holder = byKey.get(key);
    const original = holder?.content === content ? holder.outcome?.version : undefined;
    const outcome = result.kind === 'committed' ? result.accountOutcome : undefined;
    const isRetry = original !== undefined && (original.offset <= floor || result.duplicate === true);
    const call = {
      caller: textOfBytes(submission.scope ?? ''),
      node,
      status,
      floor,
      kind: isRetry ? 'duplicate' : 'submit',
      asked: write,
    } as const;
    if (isForbidden && result.detail?.includes('holdsMax')) this.#coverage.hit('grants: refused by holdsMax');
    this.check(call, isForbidden ? FORBIDDEN : outcome && decodeAccountOutcome(outcome), (scope, offset) => {
      if (holder === undefined || offset < holder.offset) return scope.violationsOf(write).length > 0 ? FORBIDDEN : 'no result yet';
      // A duplicate whose entry was compacted has no outcome to check.
      if (original === undefined || 'declined' in original.outcome || (!isForbidden && outcome === undefined))
        return scope.namedViolationsOf(write).length > 0 ? FORBIDDEN : undefined;
      return scope.duplicateViolationsOf(write, original).length > 0 ? FORBIDDEN : scope.visibleEffects(original.outcome);
    });
  }

  resolveAnswered({ transaction, node, floor }: ScopedAttempt, { result, status }: Answer<ResolveResult>): void {
    const { key, submission } = transaction;
    if (result.kind === 'refused' && result.code !== FORBIDDEN) return;
    const call = { caller: textOfBytes(submission.scope ?? ''), node, status, floor, kind: 'resolve', asked: key } as const;
    this.check(call, result.kind === 'refused' ? FORBIDDEN : undefined, (scope) => (scope.ownsNamedKey(key) ? undefined : FORBIDDEN));
  }
}
