// What a restore is asked to do, and the host on which it runs. The command, the bundles and the chart each build both
// from their own settings.

import type { BootstrapRecord } from '../server/record-state.ts';
import { ABANDON_PAGE } from '../server/replacement-guard.ts';
import type { ServerConfig } from '../server/server-config.ts';
import type { WorkContext } from '../shared/progress.ts';
import { shellLine } from '../shared/shell.ts';
import { type ArchiveOptions, type Location, locationToRead } from './source/archive-access.ts';
import type { CutArguments } from './source/source-plan.ts';

export interface RestoreRequest {
  readonly source: Location;
  /** How to reach the source's archive, where that differs from the configuration. */
  readonly options: ArchiveOptions;
  readonly target: CutArguments;
  /** The new cluster serves only the clients that ask for a drill. */
  readonly isDrill: boolean;
  /** Absent for a drill, which leaves the old cluster running, and if another node has already raised the fence. */
  readonly replace: Replace | undefined;
}

export interface Replace {
  /** The URLs of the archives whose later transactions may be lost, or `none` for a cluster without one. */
  readonly discard: readonly string[];
  /** The URL of the old cluster's archive, if the operator has named it beside a backup. */
  readonly archive?: string | undefined;
}

/** Work with the configuration of a node. */
export interface NodeContext extends WorkContext {
  readonly config: ServerConfig;
}

/** Only what differs between the places where a restore runs. */
export interface Host extends NodeContext {
  /** The instruction for discarding these archives. */
  readonly howToDiscard: (urls: readonly string[]) => string;
  /** The instruction for removing the marks of a restore whose cluster has never started. */
  readonly howToAbandon: string;
  /** If it is set, a drill checks the new `archive.url` too. */
  readonly newArchive?: NewArchiveRules;
  /** Reads the bootstrap records. `clusters` are those whose history is in the source, newest first. */
  readonly readRecords?: (clusters: readonly string[]) => Promise<Records>;
  /** Throws if the request has been withdrawn. It is the last call before the marks. */
  readonly checkStillRequested?: () => Promise<unknown>;
  /** Adds the replaced clusters to the bootstrap record, which keeps their nodes from starting. */
  readonly recordAncestors?: (clusters: readonly string[]) => Promise<unknown>;
  /** Runs between the fence and the write. Returns the configuration that the restored node will have. */
  readonly prepareDirectory?: () => Promise<ServerConfig>;
  /** `prepareDirectory` removes what the data directory holds, so the plan ignores that. */
  readonly emptiesDirectory?: boolean;
}

interface NewArchiveRules {
  /** The next step if the location is in use. */
  readonly hint?: string;
  readonly retryMs?: number;
  /** The host has tested the access as the node's user. On NFS, root may have less. */
  readonly isWritable?: boolean;
  /** Files that belong to no ledger only cause a warning, because nothing needs to fence a drill. */
  readonly allowsOtherFiles?: boolean;
}

/** What the host knows about the ledger, beyond the source. */
export interface Records {
  /** Those of the namespace or the machine. */
  readonly records: readonly BootstrapRecord[];
  /** The old cluster, if the source does not name it. */
  readonly cluster?: string | undefined;
  /** The archive to which the old cluster last wrote. */
  readonly latestArchive?: string | undefined;
  /** Further archives that count as discarded. */
  readonly discard?: readonly string[];
}

export function hasTarget({ to = [], until }: CutArguments): boolean {
  return to.length > 0 || until !== undefined;
}

export function addDiscardFlags(urls: readonly string[]): string {
  return `add ${shellLine(urls.flatMap((url) => ['--discard', url]))}`;
}

/** Explains the marks that a failed restore leaves in these places. */
export function warnMarksStay(places: readonly string[], { note, howToAbandon }: Pick<Host, 'note' | 'howToAbandon'>): void {
  note(`WARNING: the old cluster stays marked as replaced in ${places.join(' and ')}, so its nodes stop and refuse to start`);
  note(`complete the restore, or remove the mark: ${howToAbandon}`);
  note(`--force is needed while the restored cluster has never started: ${ABANDON_PAGE}`);
}

/** Recognizes a backup or an archive by its path or URL. Throws a usage error. */
export function parseSource(text: string): Location {
  return locationToRead(text);
}
