// The rules of every account operation. protocol/account-operations.ts describes their fields and traits.
import type { AccountOperation } from '../vocabulary/accounts.ts';
import { CLOSE_PERIOD, GRANT, OPEN, REQUIRE, REVOKE, UPDATE } from './account-rules.ts';
import { ADJUST, CAPTURE, EXPIRE, HOLD, RELEASE } from './hold-rules.ts';
import { LEG } from './leg-rules.ts';
import type { OperationRules } from './operation-rules.ts';
import { REVERSE } from './reversal-rules.ts';

type Kind = AccountOperation['kind'];

export type RulesTable = { readonly [One in Kind]: OperationRules<One> };

const RULES: RulesTable = {
  leg: LEG,
  open: OPEN,
  update: UPDATE,
  hold: HOLD,
  adjust: ADJUST,
  capture: CAPTURE,
  release: RELEASE,
  expire: EXPIRE,
  reverse: REVERSE,
  require: REQUIRE,
  closePeriod: CLOSE_PERIOD,
  grant: GRANT,
  revoke: REVOKE,
};

/** The members of the result must be called with the same operation. */
export function rulesOf({ kind }: AccountOperation): OperationRules<Kind> {
  return RULES[kind] as OperationRules<Kind>;
}
