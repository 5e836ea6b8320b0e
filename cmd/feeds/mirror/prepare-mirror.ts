// Checks the caller, the schema and the history of the cluster before a mirror writes anything.
import { type Ledgerline, LedgerlineError } from '@ledgerline/client';
import { postgresStore } from '@ledgerline/client/postgres';
import { CommandError } from '../../shared/exit.ts';
import type { DatabasePool } from '../database-pool.ts';
import type { FeedOptions } from '../run-feed.ts';
import { checkHistory, type LogEnd } from './history.ts';
import { Mirror, type MirrorOptions } from './mirror.ts';
import { unpublishedWarnings } from './publications.ts';
import { adoptSchema, checkPrivileges, readMirror } from './schema.ts';

export interface MirrorConnections extends Pick<MirrorOptions, 'ledger' | 'schema' | 'timeoutMs'> {
  readonly pool: DatabasePool;
  readonly signal: AbortSignal;
}

interface PreparedMirror extends Pick<FeedOptions, 'start'> {
  readonly logEnds: readonly LogEnd[];
}

/** With `once`, the mirror closes when it has reached `logEnds`. */
export async function prepareMirror(
  { ledger, pool, schema, timeoutMs, signal }: MirrorConnections,
  { once, rewind }: { readonly once: boolean; readonly rewind: boolean },
): Promise<PreparedMirror> {
  await checkPrivileges(pool, schema, 'write');
  const { logEnds, forks } = await checkHistory(await readMirror(pool, schema), { ledger, timeoutMs, signal, isFollowing: true, rewind });
  if (forks.length > 0) await checkPrivileges(pool, schema, 'rewind');
  return {
    logEnds,
    start: async (onState, log) => {
      await adoptSchema(pool, schema);
      for (const warning of await unpublishedWarnings(pool, ledger, schema)) log.warn({ event: 'mirror-unpublished' }, warning);
      const targets = once ? logEnds : undefined;
      return new Mirror({ ledger, store: postgresStore({ pool }), schema, timeoutMs, targets, rewind, onState, log });
    },
  };
}

/** Reads the state, which no grant allows. A tail would not reveal a scoped caller while the log is empty. */
export async function checkReader(ledger: Ledgerline, signal: AbortSignal): Promise<void> {
  try {
    await ledger.state().get('mirror', { signal });
  } catch (cause) {
    if (!LedgerlineError.is(cause) || cause.denial !== 'scope') throw cause;
    const hint = 'use a certificate with the role reader: `ledgerline certs issue mirror --role reader`';
    throw new CommandError('a scoped caller reads only part of the log, and the mirror needs all of it', { code: 'FORBIDDEN', hint });
  }
}
