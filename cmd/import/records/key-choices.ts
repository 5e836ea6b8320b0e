// Lists the other key fields with which a file may have been imported, the likeliest first.
import { type Field, positionsOf } from '../formats/field-path.ts';
import { isUniqueId } from './import-survey.ts';

/** All orders of six fields. It bounds each list of choices. */
const CHOICES_MAX = 720;

/** The values of `--key-field`, in order. */
export type KeyChoice = readonly Field[];

export interface KeyChoices {
  /** The same fields in another order. */
  readonly orders: readonly KeyChoice[];
  /** An id column alone, or one field fewer or more. */
  readonly near: readonly KeyChoice[];
  /** Two fields fewer, one replaced, or any columns in the order of the file. */
  readonly far: readonly KeyChoice[];
}

/** `names` are the columns of the file, in order. */
export function otherKeyChoices(own: KeyChoice, names: readonly string[]): KeyChoices {
  const ownByPosition = new Map(own.map((field) => [positionsOf(names, field.name)[0], field]));
  const columns = names.map((name, at) => ownByPosition.get(at) ?? { name, path: [name] });
  const others = columns.filter((column) => !own.includes(column));
  const seen = new Set([textOf(own)]);
  const take = (...lists: Iterable<KeyChoice>[]): KeyChoice[] => {
    const taken: KeyChoice[] = [];
    for (const list of lists)
      for (const choice of list) {
        if (taken.length === CHOICES_MAX) return taken;
        if (choice.length > 0 && !seen.has(textOf(choice))) taken.push(choice);
        seen.add(textOf(choice));
      }
    return taken;
  };
  // Beside a single key field, a column such as `payment_id` may hold the key of a related payment.
  const ids = columns
    .filter((column) => (own.length === 1 ? column.name.toLowerCase() === 'id' : isUniqueId(column)))
    .map((column) => [column]);
  const fewer = withOneFewer(own).filter((choice) => choice.length > 0);
  return {
    orders: take(ordersOf(own)),
    near: take(ids, fewer, withOneMore(own, others)),
    far: take(fewer.flatMap(withOneFewer), ...fewer.map((choice) => withOneMore(choice, others)), setsOf(columns)),
  };
}

function textOf(choice: KeyChoice): string {
  return JSON.stringify(choice.map(({ name }) => name));
}

function withOneFewer(choice: KeyChoice): KeyChoice[] {
  return choice.map((_, dropped) => choice.filter((_, at) => at !== dropped));
}

function* withOneMore(choice: KeyChoice, fields: readonly Field[]): Generator<KeyChoice> {
  for (let at = choice.length; at >= 0; at--) for (const field of fields) yield [...choice.slice(0, at), field, ...choice.slice(at)];
}

/** The orders that move the fewest fields come first. */
function* ordersOf(own: KeyChoice): Generator<KeyChoice> {
  const orders = new Map([[textOf(own), own]]);
  for (const order of orders.values()) {
    yield order;
    for (const [at, rest] of withOneFewer(order).entries())
      for (const next of withOneMore(rest, order.slice(at, at + 1))) if (orders.size < CHOICES_MAX) orders.set(textOf(next), next);
  }
}

/** The sets of two or more columns, the smallest first. */
function* setsOf(columns: readonly Field[]): Generator<KeyChoice> {
  const sets = columns.map((column, last) => ({ choice: [column], last }));
  for (const { choice, last } of sets)
    for (const [at, column] of columns.entries()) {
      if (at <= last) continue;
      sets.push({ choice: [...choice, column], last: at });
      yield [...choice, column];
    }
}
