// A node's durable record of the archives that its cluster has used, and the rule that follows from it: an archive that
// is known to exist is never created again. See docs/internals/archive.md ("Known archives").
import type { ArchiveReport } from '../../consensus/ports/archive.ts';
import type { PartitionService } from '../../consensus/ports/service.ts';
import type { ArchiveAccess, LostChunk, RecordedArchive } from '../identity/archive-source-file.ts';
import { type Archive, ArchiveError } from './archive-types.ts';

export interface KnownArchivesOptions {
  /** The configured archive. */
  readonly current: ArchiveAccess;
  readonly partitions: number;
  /** Newest first. */
  readonly recorded: readonly RecordedArchive[];
  readonly save: (archives: readonly RecordedArchive[]) => Promise<void>;
}

/** What the archiver of one partition needs of the record. */
export interface PartitionRecord {
  urls(): readonly string[];
  /** The index before the first chunk of an archive, by default the configured one, if this node has seen it. */
  start(url?: string): number | undefined;
  /** The start of the configured archive, or else the end of its hole. The archive does not start after this index. */
  startMax(): number | undefined;
  /** The lowest such index of all recorded archives. */
  earliestStart(): number | undefined;
  /** Call it only once the local log is known to continue the archive, which thereby becomes the newest. */
  saveStart(index: number): Promise<void>;
  /** The last chunk of the newest range that could not be repaired. */
  hole(): number | undefined;
  saveHole(hole: LostChunk | undefined): Promise<void>;
}

/** The configured location, and the evidence that an archive belongs there. */
export interface Location {
  /** Returns `undefined` if the location has no archive. It creates nothing. */
  open(): Promise<Archive | undefined>;
  /** `others` are archives that peers have recorded, and that are not among the `previous` ones of this node. */
  create(others: readonly string[]): Promise<Archive>;
  /** The operator has confirmed that the location is new, even if the log has relied on an unrecorded archive. */
  readonly isConfirmedNew?: boolean;
  /** One element for each other member, which is `undefined` if it did not respond. */
  askPeers(): Promise<readonly ({ readonly archive?: Pick<ArchiveReport, 'knownUrls'> } | undefined)[]>;
  /** `beyond-snapshots`: a log starts after its newest complete snapshot, which only an archive allows. */
  compaction(): 'none' | 'within-snapshots' | 'beyond-snapshots';
}

export function compactionOf(partitions: readonly Pick<PartitionService, 'logBase' | 'snapshots'>[]): ReturnType<Location['compaction']> {
  if (partitions.every((service) => service.logBase().index === 0)) return 'none';
  return partitions.every((service) => (service.snapshots()[0]?.index ?? 0) >= service.logBase().index)
    ? 'within-snapshots'
    : 'beyond-snapshots';
}

export class KnownArchives {
  readonly #options: KnownArchivesOptions;
  #archives: readonly RecordedArchive[];
  #saving: Promise<unknown> = Promise.resolve();

  constructor(options: KnownArchivesOptions) {
    this.#options = options;
    this.#archives = options.recorded;
  }

  /** The other archives that hold any chunk, newest first. */
  get previous(): RecordedArchive[] {
    // The start is unknown if the first chunks were lost before this node saw them.
    const hasChunks = ({ starts, holes = {} }: RecordedArchive) => starts.some((start) => start !== null) || Object.keys(holes).length > 0;
    return this.#archives.filter((archive) => archive.settings.url !== this.#url && hasChunks(archive));
  }

  partition(partition: number): PartitionRecord {
    const startIn = (archive: RecordedArchive | undefined) => archive?.starts[partition - 1] ?? undefined;
    const startMaxIn = (archive: RecordedArchive | undefined) => startIn(archive) ?? archive?.holes?.[partition]?.index;
    return {
      urls: () => this.#archives.map(({ settings }) => settings.url),
      start: (url = this.#url) => startIn(this.#archives.find(({ settings }) => settings.url === url)),
      startMax: () => startMaxIn(this.#current),
      earliestStart: () => {
        const starts = this.#archives.flatMap((archive) => startMaxIn(archive) ?? []);
        return starts.length === 0 ? undefined : Math.min(...starts);
      },
      saveStart: async (index) => {
        const recorded = startIn(this.#current) ?? Number.POSITIVE_INFINITY;
        if (index >= recorded && this.#archives[0] === this.#current) return;
        await this.#save(({ starts }) => ({ starts: starts.with(partition - 1, Math.min(index, recorded)) }), { isNewest: true });
      },
      hole: () => this.#current?.holes?.[partition]?.chunk,
      saveHole: async (hole) => {
        if (hole?.chunk === this.#current?.holes?.[partition]?.chunk) return;
        await this.#save(({ holes: { [partition]: _, ...holes } = {} }) => ({
          holes: hole === undefined ? holes : { ...holes, [partition]: hole },
        }));
      },
    };
  }

  /** Opens the configured archive, or creates it unless one belongs there, and records it. */
  async openOrCreate(location: Location): Promise<Archive> {
    const isRecorded = this.#current !== undefined;
    let archive = await location.open();
    if (archive === undefined) {
      const answers = isRecorded ? [] : await location.askPeers();
      const urls = new Set(answers.flatMap((answer) => answer?.archive?.knownUrls ?? []));
      // This node may lag, so neither its own record nor its uncompacted log shows that these are not needed.
      const others = [...urls].filter((url) => !this.previous.some(({ settings }) => settings.url === url));
      const evidence = this.#evidenceOfArchive(location, urls);
      if (evidence === undefined) checkMajority(location, answers);
      // A peer may have created the archive since it was found to be missing.
      archive = evidence === undefined ? await location.create(others) : await location.open();
      if (archive === undefined) {
        throw new ArchiveError('DAMAGED', {
          what: `the archive is missing: ${this.#url} has no archive.json, although ${evidence}`,
          next: 'Check the URL, and that every node has the same storage mounted. If the archive is lost, set archive.url to a new, empty location on all nodes, and add a history section.',
        });
      }
    }
    // For a recorded archive this only updates the settings. A full disk must not keep retention from freeing space.
    await this.#save(() => ({})).catch((error: unknown) => (isRecorded ? undefined : Promise.reject(error)));
    return archive;
  }

  get #url(): string {
    return this.#options.current.settings.url;
  }

  get #current(): RecordedArchive | undefined {
    return this.#archives.find(({ settings }) => settings.url === this.#url);
  }

  #evidenceOfArchive(location: Location, peerUrls: ReadonlySet<string>): string | undefined {
    if (this.#current !== undefined) return 'this node has used an archive there';
    if (peerUrls.has(this.#url)) return 'another node has used an archive there';
    if (this.#archives.length > 0 || peerUrls.size > 0 || location.isConfirmedNew === true) return undefined;
    return location.compaction() === 'beyond-snapshots' ? 'this node has compacted its log in reliance on an archive' : undefined;
  }

  /** Changes the record of the configured archive, or adds one. */
  #save(change: (recorded: RecordedArchive) => Partial<RecordedArchive>, { isNewest } = { isNewest: false }): Promise<void> {
    const { current, partitions, save } = this.#options;
    const saved = this.#saving.then(async () => {
      const before = this.#current;
      const recorded = { starts: new Array<null>(partitions).fill(null), ...before, ...current };
      const after = { ...recorded, ...change(recorded) };
      const archives =
        isNewest || before === undefined
          ? [after, ...this.#archives.filter((archive) => archive !== before)]
          : this.#archives.map((archive) => (archive === before ? after : archive));
      await save(archives);
      this.#archives = archives;
    });
    this.#saving = saved.catch(() => undefined);
    return saved;
  }
}

/** A node with a compacted log may have missed the creation of the archive, so it does not decide alone. */
function checkMajority(location: Location, answers: readonly unknown[]): void {
  if (location.compaction() === 'none' || 2 * (answers.filter((answer) => answer !== undefined).length + 1) > answers.length + 1) return;
  const what = 'the archive does not exist yet: waiting for a majority of the nodes to confirm that it is new';
  throw new ArchiveError('STORE', { what, next: 'Start the other nodes.' });
}
