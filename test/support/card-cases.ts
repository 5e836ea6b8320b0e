// Names the cases of card payments that a transaction of the model reaches, so that a test can require each of them.
import type { Books, Operation, Version } from './account-books.ts';
import type { AccountModel } from './account-model.ts';

/** The operations that every case is combined with. */
export const CARD_OPERATIONS = ['upTo', 'increase', 'decrease', 'checked', 'forced capture', 'require'] as const;
const HOLD_CHANGES = ['increase', 'decrease', 'checked', 'forced capture'] as const;

/** A change meets the exact millisecond of an expiry only by chance. */
export const CASES_AT_THE_EXPIRY = HOLD_CHANGES.map((name) => `${name} at the expiry`);

/** The cases that any long history with cards reaches. */
export const CARD_CASES: readonly string[] = [
  ...CARD_OPERATIONS.flatMap((name) => [`${name} after a concurrent freeze`, `${name} after a concurrent limit change`]),
  ...CASES_AT_THE_EXPIRY,
  ...HOLD_CHANGES.map((name) => `${name} just before the expiry`),
  ...['INSUFFICIENT_FUNDS', 'LIMIT_EXCEEDED', 'ACCOUNT_FROZEN'].flatMap((reason) =>
    ['upTo', 'increase', 'checked'].map((name) => `${name} declined ${reason}`),
  ),
  ...['decrease declined EXCEEDS_HOLD', 'forced capture declined ACCOUNT_CLOSED', 'require declined CONDITION_FAILED'],
  ...[
    'partial approval',
    'empty approval',
    'expiry moved',
    'adjusted to zero',
    'checked excess',
    'forced excess',
    'later operation declined',
  ],
  ...['released', 'expired', 'due'].map((state) => `late clearing of a ${state} hold`),
  'capture after a late clearing',
];

/** The cases of a cluster that began in format 2. */
export const UPGRADE_CASES: readonly string[] = [
  ...HOLD_CHANGES.map((name) => `${name} of a hold from format 2`),
  'change of a hold partly captured in format 2',
  'late clearing of a hold ended in format 2',
];

export function cardNameOf(operation: Operation): string | undefined {
  if (operation.kind === 'hold') return operation.upTo === true ? 'upTo' : undefined;
  if (operation.kind === 'adjust') return operation.by === 0n ? 'renewal' : operation.by > 0n ? 'increase' : 'decrease';
  if (operation.kind === 'capture') return operation.excess === 'forced' ? 'forced capture' : operation.excess;
  return operation.kind === 'require' ? 'require' : undefined;
}

/** The operations that were decided: all of a committed transaction, or the failing one of a decline. */
export function decidedOf({ operations, failedOperation }: Version): readonly Operation[] {
  return failedOperation === undefined ? operations : operations.slice(failedOperation, failedOperation + 1);
}

/** The cases of the model's newest transaction. `known` are the books from which its request was made. */
export function cardCasesOf(model: AccountModel, version: Version, known: Books): string[] {
  const { outcome, failedOperation = 0 } = version;
  if ('declined' in outcome && outcome.declined.reason === 'PERIOD_CLOSED') return [];
  const before = model.booksAt(version.offset - 1);
  const cases = failedOperation > 0 ? ['later operation declined'] : [];
  for (const operation of decidedOf(version)) {
    const name = cardNameOf(operation);
    if (name === undefined) continue;
    const hold = 'hold' in operation ? before.holds.get(operation.hold) : undefined;
    const leg = 'from' in operation ? operation : hold;
    const ids = operation.kind === 'require' ? [operation.account] : leg === undefined ? [] : [leg.from, leg.to];
    for (const [then, now] of ids.map((id) => [known.accounts.get(id), before.accounts.get(id)])) {
      if (then === undefined || now === undefined) continue;
      if (now.id === ids[0] && then.status === 'open' && now.status === 'frozen') cases.push(`${name} after a concurrent freeze`);
      if (then.min !== now.min || then.max !== now.max) cases.push(`${name} after a concurrent limit change`);
    }
    const remainingMs = remainingMsOf(operation, version, before);
    if (remainingMs === 0 || remainingMs === 1) cases.push(`${name} ${remainingMs === 0 ? 'at' : 'just before'} the expiry`);
    if ('declined' in outcome) cases.push(`${name} declined ${outcome.declined.reason}`);
    if (operation.kind === 'capture' && before.clearedLate.has(operation.hold)) cases.push('capture after a late clearing');
    if ('declined' in outcome) continue;
    cases.push(...effectsOf(operation, version, before));
    const old = hold === undefined ? [] : model.historyOf(hold.id).filter(({ format }) => format === 2);
    if (old.length > 0) cases.push(`${name} of a hold from format 2`);
    if (old.some(({ captures }) => captures.some((capture) => capture.hold === hold?.id)))
      cases.push('change of a hold partly captured in format 2');
    if (old.some(({ books }) => books.holds.get(hold?.id ?? '')?.state !== 'open')) cases.push('late clearing of a hold ended in format 2');
  }
  return cases;
}

/** The time until the operation's hold expires, if it is open before the transaction or placed just before it. */
function remainingMsOf(operation: Operation, { operations, timestamp }: Version, before: Books): number | undefined {
  if (!('hold' in operation)) return undefined;
  const previous = operations[operations.indexOf(operation) - 1];
  if (previous?.kind === 'hold' && previous.id === operation.hold)
    return previous.expiresAt === undefined ? previous.expiresInMs : previous.expiresAt - timestamp;
  const { state, expiresAt } = before.holds.get(operation.hold) ?? {};
  return state === 'open' && expiresAt !== undefined ? expiresAt - timestamp : undefined;
}

function effectsOf(operation: Operation, { books, captures, operations }: Version, before: Books): string[] {
  if (operations.length > 1) return [];
  if (operation.kind === 'hold') {
    const amount = books.holds.get(operation.id)?.amount;
    return amount === operation.amount ? [] : [amount === 0n ? 'empty approval' : 'partial approval'];
  }
  if (!('hold' in operation)) return [];
  const [earlier, hold] = [before.holds.get(operation.hold), books.holds.get(operation.hold)];
  if (operation.kind === 'adjust' && hold?.state === 'released') return ['adjusted to zero'];
  if (hold?.expiresAt !== earlier?.expiresAt) return ['expiry moved'];
  const [capture] = captures;
  if (capture?.isLate === true) return [`late clearing of a ${earlier?.state === 'open' ? 'due' : earlier?.state} hold`];
  return operation.kind === 'capture' && capture?.excess !== 0n ? [`${operation.excess} excess`] : [];
}
