// Refuses 0001-01-01, which Go and .NET write for a time that was never set. A hold would expire at once, a posting
// would fall outside every period, and a report would be empty. As the start of a range it means what was intended.
import { types } from 'node:util';
import { isUnsetTime } from '../../protocol/unset-values.ts';
import { invalid } from '../api/errors.ts';
import { refusedWrite } from './refused-write.ts';

const END_OPTIONS = ['asOf', 'effectiveBefore', 'until'];
const PROBLEM = 'is 0001-01-01, the value of an unset time';
const ADVICE = 'pass the intended time, or omit it';

/** For a time in a write. `what` names the field. */
export function checkTimeIsSet(timeMs: number, what: string): void {
  if (isUnsetTime(timeMs)) throw refusedWrite(`${what} ${PROBLEM}`, ADVICE);
}

/** For the options of a read. */
export function checkEndTimes(options: object): void {
  for (const name of END_OPTIONS) {
    const time: unknown = Reflect.get(options, name);
    if (time !== undefined && types.isDate(time) && isUnsetTime(time.getTime())) throw invalid(`\`${name}\` ${PROBLEM}`, ADVICE);
  }
}
