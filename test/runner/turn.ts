// Lets a test file prepare while other files run, and then wait until it has the machine to itself. The runner signals
// the turn by closing the standard input of the process.
import { text } from 'node:stream/consumers';

/** Set if the process was started before its turn. */
export const TURN_VARIABLE = 'LEDGERLINE_TEST_TURN';

/** Returns at once if the file runs without the runner. */
export async function awaitTurn(): Promise<void> {
  if (process.env[TURN_VARIABLE] !== undefined) await text(process.stdin);
}
