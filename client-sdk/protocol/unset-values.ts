// The values that a program sends when it has forgotten to set a field, and that would move the wrong money. The leader
// refuses them for every client, because a gRPC client has no SDK that does.
import { type FieldValues, protoName } from './account-fields.ts';
import { OPERATION_FIELDS, type OperationKind } from './account-operations.ts';
import { TIME_MIN, type WireAnnotations } from './account-tags.ts';
import type { WireAccountOperation } from './messages-accounts.ts';

/** An unset time may have been given any time zone, which moves it by less than a day. */
const UNSET_TIME_MARGIN_MS = 86_400_000;
const KEEP_KEY = 'and keep the key';

/** Whether this is 0001-01-01, which Go and .NET write for a time that was never set. */
export function isUnsetTime(ms: unknown): boolean {
  return typeof ms === 'number' && Math.abs(ms - TIME_MIN) < UNSET_TIME_MARGIN_MS;
}

/** An account opens without an overdraft by default, an update keeps what it omits, and `from` replaces `sources`. */
export function liftsLimit(kind: OperationKind, name: string, { upTo, amount, amounts, reinstate }: FieldValues): boolean {
  if (kind === 'update' || name === 'min' || name === 'sources') return false;
  if (kind === 'reverse') return amount === undefined && amounts === undefined && !reinstate;
  return name !== 'atLeast' || upTo === true;
}

export function emptyLimitDetail(position: number, name: string): string {
  return `account operation ${position}: \`${protoName(name)}\` is empty, which would lift a limit: set it, or omit it, ${KEEP_KEY}`;
}

/** The detail of the refusal, if a time is unset or a hold has no lifetime. */
export function findUnsetTime(operations: readonly WireAccountOperation[], annotations: WireAnnotations | undefined): string | undefined {
  const unset = (name: string) => `\`${protoName(name)}\` is 0001-01-01, the value of an unset time: set it, or omit it, ${KEEP_KEY}`;
  if (isUnsetTime(annotations?.effectiveAt)) return unset('effectiveAt');
  for (const [position, operation] of operations.entries()) {
    if (operation.kind === 'leg') continue;
    if (operation.kind === 'hold' && operation.expiresInMs === 0)
      return `account operation ${position}: \`expires_in_ms\` is 0, so the hold would reserve nothing: set it, or omit it, ${KEEP_KEY}`;
    const field = OPERATION_FIELDS[operation.kind].find(
      ({ type, property }) => type === 'time' && isUnsetTime(Reflect.get(operation, property)),
    );
    if (field !== undefined) return `account operation ${position}: ${unset(field.name)}`;
  }
  return undefined;
}
