// Connects the importer to the cluster and to the terminal.

import { REPEATS_KEYS } from '@ledgerline/client/internal';
import type { ImportClient, ImportReporter } from '../../import/records/import-client.ts';
import type { ClientFlags } from '../common/client-settings.ts';
import { type Context, withClient } from '../common/context.ts';
import { maybeProgress } from '../common/progress.ts';
import type { Renderer } from '../common/render.ts';

export function reporterOf(render: Renderer, { isTerminal }: Context): ImportReporter {
  return { note: (text) => render.note(text), startProgress: (options) => maybeProgress({ isTerminal, render }, options) };
}

/** Connects, runs `body`, and always closes the connection. */
export function withImportClient<T>(
  context: Context,
  flags: ClientFlags,
  body: (client: ImportClient, render: Renderer) => Promise<T>,
): Promise<T> {
  return withClient(context, { ...flags, connectOptions: { [REPEATS_KEYS]: true } }, ({ ledger, signal, writes, ask, render }) =>
    body({ ledger, signal, writes, ask, ...reporterOf(render, context) }, render),
  );
}
