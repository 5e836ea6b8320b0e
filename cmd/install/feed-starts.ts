// Turns `from: now` in the settings of a webhook or a publisher into a fixed time, which the installer stores.
import { startText } from '../feeds/delivery/delivery-start.ts';

/** The value of `--from`, by feed. */
export type FeedStarts = Readonly<Record<string, string>>;

/**
 * Adds the feeds that have no start yet. One that may have run before keeps `now`, and so needs its checkpoint: the
 * present time could be later than an event that it has not delivered. A start outlasts its feed, which may return.
 */
export function withStarts(recorded: FeedStarts, feeds: readonly { readonly name: string; readonly mayHaveRun: boolean }[]): FeedStarts {
  const added = feeds.map(({ name, mayHaveRun }) => [name, mayHaveRun ? 'now' : startText(Date.now())]);
  return { ...Object.fromEntries(added), ...recorded };
}

/** A note for each of these feeds whose start is not a time. */
export function unknownStarts(starts: FeedStarts, names: readonly string[]): string[] {
  return names
    .filter((name) => starts[name] === 'now')
    .map(
      (name) =>
        `${name} continues from its checkpoint, and does not start without one. To change that, set its \`from\` to the time of its first start, such as ${startText(Date.now())}`,
    );
}
