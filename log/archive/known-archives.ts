// A node's durable record of the archives that its cluster has used, and the rule that follows from it: an archive that
// is known to exist is never created again. See docs/internals/archive.md ("Known archives").
import type { ArchiveReport } from '../../consensus/ports/archive.ts';
import type { PartitionService } from '../../consensus/ports/service.ts';
import type { ArchiveAccess, RecordedArchive } from '../identity/archive-source-file.ts';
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
  /** The index before the first chunk of the configured archive, if this node has seen that chunk. */
  start(): number | undefined;
  /** The lowest such index of all recorded archives. */
  earliestStart(): number | undefined;
  saveStart(index: number): Promise<void>;
}

/** The configured location, and the evidence that an archive belongs there. */
export interface Location {
  /** Returns `undefined` if the location has no archive. It creates nothing. */
  open(): Promise<Archive | undefined>;
  create(): Promise<Archive>;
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
    return this.#archives.filter(({ settings, starts }) => settings.url !== this.#url && starts.some((start) => start !== null));
  }

  partition(partition: number): PartitionRecord {
    const startIn = (archive: RecordedArchive | undefined) => archive?.starts[partition - 1] ?? undefined;
    return {
      urls: () => this.#archives.map(({ settings }) => settings.url),
      start: () => startIn(this.#current),
      earliestStart: () => {
        const starts = this.#archives.flatMap((archive) => startIn(archive) ?? []);
        return starts.length === 0 ? undefined : Math.min(...starts);
      },
      saveStart: async (index) => {
        if (index >= (startIn(this.#current) ?? Number.POSITIVE_INFINITY)) return;
        await this.#save((starts) => starts.with(partition - 1, index));
      },
    };
  }

  /** Opens the configured archive, or creates it unless one belongs there, and records it. */
  async openOrCreate(location: Location): Promise<Archive> {
    let archive = await location.open();
    if (archive === undefined) {
      const evidence = await this.#evidenceOfArchive(location);
      // A peer may have created the archive since it was found to be missing.
      archive = evidence === undefined ? await location.create() : await location.open();
      if (archive === undefined) {
        throw new ArchiveError('DAMAGED', {
          what: `the archive is missing: ${this.#url} has no archive.json, although ${evidence}`,
          next: 'Check the URL, and that every node has the same storage mounted. If the archive is lost, set archive.url to a new, empty location on all nodes, and add a history section.',
        });
      }
    }
    await this.#save((starts) => starts);
    return archive;
  }

  get #url(): string {
    return this.#options.current.settings.url;
  }

  get #current(): RecordedArchive | undefined {
    return this.#archives.find(({ settings }) => settings.url === this.#url);
  }

  async #evidenceOfArchive(location: Location): Promise<string | undefined> {
    if (this.#current !== undefined) return 'this node has used an archive there';
    const answers = await location.askPeers();
    if (answers.some((answer) => answer?.archive?.knownUrls.includes(this.#url) === true)) return 'another node has used an archive there';
    if (this.#archives.length > 0 || location.compaction() === 'none') return undefined;
    if (location.compaction() === 'beyond-snapshots') return 'this node has compacted its log in reliance on an archive';
    if (2 * (answers.filter((answer) => answer !== undefined).length + 1) > answers.length + 1) return undefined;
    const what = 'the archive does not exist yet: waiting for a majority of the nodes to confirm that it is new';
    throw new ArchiveError('STORE', { what, next: 'Start the other nodes.' });
  }

  /** Makes the configured archive the newest, and forgets those that start no earlier in any partition. */
  #save(change: (starts: RecordedArchive['starts']) => RecordedArchive['starts']): Promise<void> {
    const { current, partitions, save } = this.#options;
    const saved = this.#saving.then(async () => {
      const starts = change(this.#current?.starts ?? new Array<null>(partitions).fill(null));
      const startsEarlier = (start: number | null, at: number): boolean =>
        start !== null && start < (starts[at] ?? Number.POSITIVE_INFINITY);
      const archives = [{ ...current, starts }, ...this.previous.filter((archive) => archive.starts.some(startsEarlier))];
      await save(archives);
      this.#archives = archives;
    });
    this.#saving = saved.catch(() => undefined);
    return saved;
  }
}
