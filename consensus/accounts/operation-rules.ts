// What the leader must know about an account operation. No member is optional, so an operation or a field that does not
// state its rights does not compile. operations.ts has the table.
import type { AccountOperation, ByteString } from '../vocabulary/accounts.ts';
import type { DraftBase } from './draft.ts';
import type { Grant } from './grant.ts';
import type { Movement, Violation } from './grant-checks.ts';
import type { Failure, OperationOf, RuleContext, RuleLookups, Undecided } from './rule-context.ts';

export type RightCheck<Operation> = (operation: Operation, grant: Grant) => Violation;

/** The field needs no right beyond those that the other fields and the indirect movements need. */
export const NO_RIGHT: RightCheck<unknown> = () => undefined;

export interface ProbeContext {
  readonly pending: DraftBase;
  readonly lookups: RuleLookups;
  readonly isScoped: boolean;
}

export interface OperationRules<Kind extends AccountOperation['kind'], Operation = OperationOf<Kind>> {
  /** Changes the draft. Unless the result is `undefined`, the draft must be discarded. */
  run(operation: Operation, context: RuleContext): Failure | undefined;
  /** What a scoped caller needs for each field, in the order of the checks. `admin`: no grant allows the operation. */
  readonly rights: 'admin' | Readonly<Record<Exclude<keyof Operation, 'kind'>, RightCheck<Operation>>>;
  /** The movements between accounts that the request does not name, which a grant must allow too. */
  readonly indirect: null | {
    /** Names the operation in a violation. */
    readonly subject: string;
    /** `placed` has the holds that the request itself places. */
    movements(operation: Operation, context: RuleContext, placed: ReadonlyMap<ByteString, Movement>): Movement[] | Undecided;
  };
  /** Makes every lookup in the key index and the log that the decision may need, so that they share one round. */
  readonly probe: null | ((operation: Operation, context: ProbeContext) => void);
}
