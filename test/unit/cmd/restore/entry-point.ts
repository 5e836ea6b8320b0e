// What the table needs from a way to restore. Only the three adapters call the product's entry points.
import { existsSync, readFileSync } from 'node:fs';
import type { World } from './world.ts';

export type EntryName = 'command' | 'bundles' | 'chart';

export interface Request {
  /** The URL of an archive, or the path of a backup. */
  readonly from: string;
  /** The new archive.url. */
  readonly archive: string | undefined;
  readonly isDrill: boolean;
  /** The retired setting of the installers. */
  readonly paused?: boolean;
  readonly to?: string;
  readonly until?: string;
  readonly discard?: readonly string[];
  /** Further keys of `cluster` in the node's configuration. */
  readonly cluster?: object;
}

/** The part of a command's context that the table controls. */
export interface Surroundings {
  readonly signal: AbortSignal;
  readonly streams: { out(text: string): void; err(text: string): void };
  sleep(ms: number): Promise<void>;
}

type StoredRecord = Readonly<Record<string, string>>;

export interface EntryPoint {
  /** Whether the entry point can express the request. */
  supports(request: Request): boolean;
  /** Forgets the previous case, and stores the bootstrap record of the old cluster, if it has one. */
  reset(record: StoredRecord | undefined): Promise<void>;
  /** Returns `CODE: message` and the hint if the restore fails. */
  restore(request: Request, surroundings: Surroundings): Promise<string | undefined>;
  /** The clusters that the bootstrap records keep from starting. */
  ancestors(): Promise<string | undefined>;
}

const RECORD = 'root/var/lib/ledgerline-bootstrap/record.json';

/** The bootstrap record of a machine, which the command and the bundles have in the same place. */
export function recordFileOf({ path, write }: World) {
  return {
    file: path(RECORD),
    reset: async (record: StoredRecord | undefined) => record && write(RECORD, JSON.stringify(record)),
    ancestors: async () => (existsSync(path(RECORD)) ? JSON.parse(readFileSync(path(RECORD), 'utf8')).ancestors : undefined),
  };
}

export function errorText({ code, message, hint }: { readonly code: string; readonly message: string; readonly hint: string }): string {
  return `${code}: ${message}; ${hint}`;
}
