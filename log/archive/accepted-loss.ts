// The meaning of `history.lostThrough`, with which an operator accepts that archived history is lost.
import type { LogBase } from '../../consensus/vocabulary/types.ts';

/** The last offset whose loss is accepted. `undefined` accepts nothing, and 0 only entries without transactions. */
export type LostThrough = number | undefined;

type Position = Pick<LogBase, 'nextOffset'>;

/** Whether the entries up to this position may be missing. */
export function isLossAccepted({ nextOffset }: Position, lostThrough: LostThrough): boolean {
  return lostThrough !== undefined && nextOffset - 1 <= lostThrough;
}

/** Whether transactions precede this position, and an archive is still expected to hold them. */
export function needsEarlierHistory(position: Position, lostThrough: LostThrough): boolean {
  return position.nextOffset > 1 && !isLossAccepted(position, lostThrough);
}

/** The next step that accepts the loss of the entries up to this position. */
export function acceptLoss(partition: number, { nextOffset }: Position): string {
  return `To accept the loss, set history.lostThrough to { ${partition}: ${nextOffset - 1} } on all nodes.`;
}
