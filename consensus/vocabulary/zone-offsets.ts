// The offsets of named time zones, from the zone database of the runtime. It can differ between machines.

/** Returns the offset from UTC at an instant, in milliseconds and positive to the east. */
export type OffsetMsAt = (instant: number) => number;

/**
 * The three-letter names in the IANA database, and those that have only one meaning. `Intl` accepts more, and reads
 * `BST` as Bangladesh and `AST` as Alaska.
 */
const SHORT_ZONE_NAMES = 'CET EET EST GMT HST MET MST PRC ROC ROK UCT UTC WET CAT EAT JST'.split(' ');

/** Takes an IANA name. Throws a `RangeError` whose message continues a sentence about the name. */
export function zoneOffsets(name: string): OffsetMsAt {
  if (/^[a-z]{3}$/i.test(name) && !SHORT_ZONE_NAMES.includes(name.toUpperCase()))
    throw new RangeError('is an abbreviation, which can mean several zones');
  try {
    const { format } = new Intl.DateTimeFormat('en', { timeZone: name, timeZoneName: 'longOffset' });
    return (instant) => {
      const [, sign, hours = 0, minutes = 0, seconds = 0] = /GMT([+-])(\d\d):(\d\d)(?::(\d\d))?/.exec(format(instant)) ?? [];
      return (sign === '-' ? -1000 : 1000) * (Number(hours) * 3600 + Number(minutes) * 60 + Number(seconds));
    };
  } catch (cause) {
    throw new RangeError('is not recognized', { cause });
  }
}
