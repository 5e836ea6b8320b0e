// Lets the fault `roll-back-view` of a chaos run roll back a batch of a view. Outside such a run, this does nothing.
import { createHash } from 'node:crypto';
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** The environment variable with the directory of the control files. Only a chaos run sets it. */
export const VIEWS_VARIABLE = 'LEDGERLINE_CHAOS_VIEWS';
/** A view announces itself with a file that contains its label. The run adds a file with this suffix to its name. */
export const ROLLBACK_SUFFIX = '.rollback';

/** Deletes the view's request for a rollback, and returns whether there was one. Call it after `apply` has run. */
export function maybeTakeRollback(label: string): boolean {
  const directory = process.env[VIEWS_VARIABLE];
  if (!directory) return false;
  const file = join(directory, createHash('sha256').update(label).digest('hex'));
  try {
    if (!existsSync(file)) writeFileSync(file, label);
    rmSync(file + ROLLBACK_SUFFIX);
    return true;
  } catch {
    // There is no request, or this process has no access to the directory.
    return false;
  }
}
