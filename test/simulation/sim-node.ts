// One simulated node: a disk and a key index that outlive its processes, and at most one process that runs the real log
// and driver.

import { deltasOf } from '@ledgerline/client/internal';
import type { NodeEvent } from '../../consensus/node/background/events.ts';
import { FreeSpace } from '../../consensus/node/background/free-space.ts';
import { Node } from '../../consensus/node/node.ts';
import { NEWEST_CLUSTER_FORMAT } from '../../consensus/ports/cluster-format.ts';
import type { StorageStatus } from '../../consensus/ports/service.ts';
import type { Retention } from '../../consensus/ports/storage-options.ts';
import type { PeerMessage } from '../../consensus/vocabulary/messages.ts';
import type { DamagedRange, Genesis, NodeId } from '../../consensus/vocabulary/types.ts';
import type { HistorySource } from '../../log/backup/history-source.ts';
import { restoreBackup } from '../../log/backup/restoring.ts';
import { type DataDirectoryOptions, openDataDirectory } from '../../log/data-directory.ts';
import { resumeKeyIdOf } from '../../rpc/protocol/envelope.ts';
import type { DirectoryImage, LossKind } from '../support/disk-image.ts';
import { FAST_ZONES } from '../support/fast-zones.ts';
import { simProber } from './address-prober.ts';
import { watchApplied } from './applied-watch.ts';
import { Belonging } from './belonging.ts';
import type { Door } from './client-link.ts';
import { SimDisk } from './disk.ts';
import { isFailedSync, saysWhatIsLost } from './failures.ts';
import { keyIndexImage, openKeyRuns, SimKeyIndex } from './key-index.ts';
import { checkDiscard } from './last-copies.ts';
import { type Judging, ReportedLogEnds } from './log-ends.ts';
import { NodeArchive } from './node-archive.ts';
import { ObservedFiles } from './observed-files.ts';
import { ObservedKeys } from './observed-keys.ts';
import { type Asked, simPeerRequests } from './peer-requests.ts';
import { hasKeyLevels } from './plan.ts';
import { SimProcess } from './process.ts';
import type { SimNodeOptions } from './sim-node-options.ts';
import { SimStateStore, stateImage } from './state-store.ts';
import { StorageFaults } from './storage-faults.ts';
import { SimTimers } from './timers.ts';

const DATA = '/data';

/**
 * `unformed`: it has never been a member. `removed`: it has learned of its removal and exited. `lost`: its disk is
 * lost, and any later process is a new incarnation.
 */
export type Standing = 'unformed' | 'member' | 'removed' | 'lost';

export class SimNode {
  readonly id: NodeId;
  /** The number of unplanned exits. */
  crashes = 0;
  #runs = 0;
  #disk: SimDisk;
  #disks = 0;
  /** Changing the path simulates deleting the directory. */
  #keyRunsPath = '/key-runs';
  #standing: Standing = 'unformed';
  readonly belonging: Belonging;
  readonly reportedLogEnds: ReportedLogEnds;
  readonly #options: SimNodeOptions;
  readonly #keys: ReturnType<typeof keyIndexImage>;
  readonly #state: ReturnType<typeof stateImage>;
  #process: SimProcess | undefined;
  #node: Node | undefined;
  #files: ObservedFiles | undefined;
  #archive: NodeArchive | undefined;
  #hasLostKeys = false;
  #hasLostSnapshots = false;
  /** The snapshots that a peer has requested while the node had them only as thin ones, as `partition index`. */
  readonly #requested = new Set<string>();
  #shuttingDown: SimProcess | undefined;
  /** Free bytes on the disk. */
  freeBytes = Number.MAX_SAFE_INTEGER;
  /** Neither its peers nor the callers of probes.ts reach its client address. */
  isAddressBlocked = false;
  /** Only in a history with permanent faults. */
  readonly storageFaults: StorageFaults | undefined;
  /** Only if the key index has levels. */
  readonly keys: ObservedKeys | undefined;
  /** Whether its process has been the leader of a partition. */
  hasLed = false;
  /** The node's reports of corruption that it cannot repair. Used only in runs beyond the fault model. */
  readonly complaints: string[] = [];
  /** The partitions whose key index it has rebuilt from the archive. */
  readonly replayedPartitions = new Set<number>();
  /** Called when the node exits because an fsync failed, which is the required behaviour. */
  onExpectedFailure: () => void = () => undefined;

  constructor(options: SimNodeOptions) {
    const { id, random, plan } = options;
    this.id = id;
    this.#options = options;
    this.#disk = this.#newDisk();
    this.#keys = keyIndexImage(random.fork('key-index'), { readMs: plan.keyReadMs, writeMs: plan.keyWriteMs });
    this.#state = stateImage(random.fork('state'), { readMs: plan.keyReadMs, writeMs: plan.keyWriteMs });
    this.storageFaults = plan.availability && new StorageFaults(random.fork('storage faults'), (work) => this.#trace('hangs in', work));
    this.keys = hasKeyLevels(plan) ? new ObservedKeys(this, options) : undefined;
    this.reportedLogEnds = new ReportedLogEnds(this.#judging());
    this.belonging = new Belonging({
      ...options,
      other: (node) => options.other(node)?.belonging,
      node: () => this.#node,
      onMember: () => this.#setStanding('member'),
      onRemoved: () => {
        this.#trace('is told that it was removed');
        this.#leave();
      },
    });
    options.network.attach(id, (message) => this.#process?.deliver(() => this.#receive(message)));
  }

  /** Beyond the fault model, a disk may have lost synced data. */
  #judging(): Judging {
    const { onEnded, beyond } = this.#options;
    if (onEnded === undefined && beyond) return { kind: 'none' };
    return { kind: onEnded === undefined ? 'accuse' : 'refuse', tell: (error) => this.#fail('node-failed', error) };
  }

  #newDisk(): SimDisk {
    const { random, plan } = this.#options;
    const fork = random.fork(this.#disks === 0 ? 'disk' : `disk ${this.#disks}`);
    const disk = new SimDisk(fork, { readMs: 0.05, writeMs: 0.05, syncMs: plan.syncMs, slowSyncShare: 0, slowSyncMs: 0 });
    disk.onDiscard = (path, successor) => checkDiscard(this, this.#options, { path, successor });
    return disk;
  }

  get retention(): Retention {
    const { longRetention, storage } = this.#options.plan;
    return longRetention?.nodes.includes(this.id) ? longRetention.retention : storage.retention;
  }

  get disk(): SimDisk {
    return this.#disk;
  }

  get standing(): Standing {
    return this.#standing;
  }

  #setStanding(standing: Standing): void {
    if (this.#standing === standing) return;
    this.#standing = standing;
    this.#options.onStanding();
  }

  /** The other nodes in its member list, while it runs. */
  get knownOthers(): readonly NodeId[] {
    return this.belonging.acquaintance?.others() ?? [];
  }

  /** The running node and its process. */
  get service(): { readonly process: SimProcess; readonly service: Node } | undefined {
    return this.#node === undefined || this.#process === undefined ? undefined : { process: this.#process, service: this.#node };
  }

  /** Destroys the node's data and identity. It can be started again, with an empty disk. */
  loseDisk(): void {
    if (this.isUp) this.kill();
    this.#trace('loses its disk');
    this.#disks++;
    this.#disk = this.#newDisk();
    this.#keys.wipe();
    this.#hasLostKeys = false;
    this.#hasLostSnapshots = false;
    this.#state.wipe();
    this.belonging.forget();
    this.#setStanding('lost');
  }

  /** Copies all durable data. The returned function restores it, and must be called while the node is down. */
  copy(): () => void {
    const parts = [this.disk.copy(), this.#keys.copy(), this.#state.copy()];
    const keyRunsPath = this.#keyRunsPath;
    return () => {
      this.#keyRunsPath = keyRunsPath;
      this.#trace('gets an old copy');
      for (const putBack of parts) putBack();
    };
  }

  /** Whether there is a process, starting or running. */
  get isUp(): boolean {
    return this.#process !== undefined;
  }

  get isPaused(): boolean {
    return this.#process?.paused === true;
  }

  get node(): Node | undefined {
    return this.#node;
  }

  get files(): ObservedFiles | undefined {
    return this.#files;
  }

  /** Whether a fault has destroyed keys that it has not recovered yet. It may need a peer for that. */
  get lacksKeys(): boolean {
    return this.#isRebuildingKeys || this.keys?.isCorrupt === true;
  }

  /** Whether a fault has destroyed its snapshots, and its replicas have not started since. Implies `lacksKeys`. */
  get lacksSnapshots(): boolean {
    return this.#hasLostSnapshots && [...this.#options.checkers.keys()].some((partition) => this.#node?.replica(partition) === undefined);
  }

  /** The thin snapshot that replaces them may leave a gap in the keys. */
  handleLostSnapshots(): void {
    this.#hasLostSnapshots = true;
    this.#hasLostKeys = true;
  }

  get #isRebuildingKeys(): boolean {
    const isPending = (partition: number) => this.#node?.replica(partition) === undefined || this.keys?.hasGap(partition) === true;
    return this.#hasLostKeys && [...this.#options.checkers.keys()].some(isPending);
  }

  /** The handler of peer requests. */
  get asked(): Asked | undefined {
    if (this.#node === undefined || this.#process === undefined) return undefined;
    const onThinRequested = (partition: number, index: number) => this.#requested.add(`${partition} ${index}`);
    return { process: this.#process, handler: this.#node, hears: (node) => this.belonging.hears(node), onThinRequested };
  }

  get incarnation(): string {
    return this.#options.incarnationOf(this.#disks);
  }

  /** The durable content of a partition's directory. */
  partitionDirectory(partition: number): DirectoryImage | undefined {
    return this.disk.directory(`${DATA}/partition-${String(partition).padStart(4, '0')}`);
  }

  /** Deletes a directory that the node rebuilds from its snapshot and log. */
  wipe(what: 'key-index' | 'state'): void {
    this.#trace('loses', what);
    if (what === 'state') this.#state.wipe();
    else this.#wipeKeys();
  }

  #wipeKeys(): void {
    this.#hasLostKeys = this.#options.archive?.isConfigured === true || this.keys !== undefined;
    this.#keys.wipe();
    this.#keyRunsPath = `/key-runs-${this.#options.scheduler.now}`;
  }

  door(partition: number): Door | undefined {
    const service = this.#node?.partition(partition);
    return service === undefined || this.#process === undefined ? undefined : { process: this.#process, service };
  }

  /** The storage status of each partition. Empty while the node is starting. */
  partitions(): readonly StorageStatus[] {
    const numbers = this.#node === undefined ? [] : [...this.#options.checkers.keys()];
    return numbers.flatMap((number) => this.#node?.partition(number)?.storageStatus() ?? []);
  }

  leads(partition: number): boolean {
    return this.#node?.partition(partition)?.status().role === 'leader';
  }

  /** Creates the data directory with this genesis and this backup, if any, before any fault is injected. */
  async form(text: string, genesis: Genesis, backup: HistorySource | undefined): Promise<void> {
    this.belonging.form(genesis);
    const process = new SimProcess(this.#options.scheduler);
    if (backup) await restoreBackup(backup, { ...this.#directoryOptions(process), isPaused: true }, { onProgress: () => undefined });
    const directory = await openDataDirectory(this.#directoryOptions(process));
    await directory.saveGenesis(text);
    await directory.close();
    process.die();
    this.#setStanding('member');
  }

  /** Starts a new process, which recovers from the disk. */
  start(): void {
    if (this.#process !== undefined || this.#standing === 'removed') return;
    const process = new SimProcess(this.#options.scheduler);
    this.#process = process;
    this.#trace('starts');
    this.#run(process).catch((error: unknown) => {
      if (this.#process === process) this.#fail('start-failed', error);
    });
  }

  /** Notifies this node that its connection to another node is lost. */
  losesConnection(to: NodeId): void {
    this.#process?.deliver(() => this.#node?.unreachable(to));
  }

  /**
   * Shuts down gracefully: the process responds to pending requests, closes its files and exits. Then calls `whenDown`.
   */
  shutDown(whenDown: () => void): void {
    const process = this.#process;
    const node = this.#node;
    if (process === undefined || node === undefined || this.#shuttingDown === process) return;
    this.#trace('shuts down');
    this.#shuttingDown = process;
    const exit = () => {
      if (this.#process !== process) return;
      this.#trace('has shut down');
      this.#end();
      this.disk.kill();
      whenDown();
    };
    const close = async () => {
      await node.transferAllLeadership();
      if (this.#archive !== undefined) await this.#archive.close();
      await node.close();
    };
    process.deliver(() => void close().then(exit, (error: unknown) => this.#fail('node-failed', error)));
  }

  get isShuttingDown(): boolean {
    return this.#process !== undefined && this.#process === this.#shuttingDown;
  }

  /** Kills the process. The page cache survives. */
  kill(): void {
    this.crashes++;
    this.#end();
    this.#trace('is killed');
    this.disk.kill();
  }

  /** The machine loses power. */
  cutPower(loss: LossKind): void {
    this.crashes++;
    this.#end();
    this.#trace('loses power and', loss);
    this.disk.cutPower(loss);
  }

  setClockError(offsetMs: number): void {
    this.#options.clock.offsetMs = offsetMs;
  }

  pause(): void {
    this.#trace('pauses');
    this.#process?.pause();
  }

  resume(): void {
    if (!this.isPaused) return;
    this.#trace('resumes');
    this.#process?.resume();
  }

  async #run(process: SimProcess): Promise<void> {
    const { id, random, plan, clock, chainDigest, network, onStep } = this.#options;
    const directory = await openDataDirectory(this.#directoryOptions(process));
    const genesis = await this.belonging.begin({ process, directory, incarnation: this.incarnation });
    const runs = { disk: this.disk.mount(process), path: this.#keyRunsPath, timers: new SimTimers(process, clock), seed: this.crashes };
    const onFailure = (error: Error) => this.#fail('node-failed', error);
    const observe = ({ kind }: { readonly kind: string }) => this.#options.coverage.hit(`keys: ${kind}`);
    /** Damaged ranges that the driver knows of. */
    const known = new Set<DamagedRange>();
    const space = this.#watchSpace(runs.timers, known);
    const keyRuns = plan.hasKeyRuns
      ? await openKeyRuns(
          { ...runs, ...plan.keyLimits, space, onFailure, observe, hasLevels: this.keys?.hasLostRun === true },
          plan.flushKeys,
        )
      : undefined;
    if (keyRuns) this.keys?.watch(keyRuns);
    const keyIndex = keyRuns ?? new SimKeyIndex(this.#keys, process);
    const stateStore = new SimStateStore(this.#state, process);
    const { lanes } = network;
    const peerRequests = simPeerRequests({
      id,
      process,
      network,
      asked: (node) => this.#options.other(node)?.asked,
      knows: (node) => this.belonging.knows(node),
      snapshotFetchMs: plan.archive?.snapshotFetchMs ?? 0,
      keys: this.keys,
    });
    const store = this.#options.archive?.isConfigured === true ? this.#options.archive : undefined;
    // In format 1, the record of archives is kept with the state, which is not on the simulated disk.
    if (store !== undefined) await directory.raiseFormat(NEWEST_CLUSTER_FORMAT);
    const data = { directory, incarnation: this.incarnation, path: DATA };
    const archive = store && new NodeArchive({ ...this.#options, ...runs, ...data, store, process, genesis, peerRequests });
    const indexedThrough = (partition: number) => store && (keyRuns ?? this.#keys).partition(partition).appliedOffset;
    const { disk, keys } = this;
    const files = new ObservedFiles({ ...this.#options, directory, disk, keys, hasArchive: store !== undefined, indexedThrough });
    const node = await Node.open({
      id,
      clusterFormat: this.#options.clusterFormat,
      joined: directory.joined,
      introduce: (address) => this.belonging.joiner?.ask(address) ?? Promise.reject(new Error('no node is waiting to be added')),
      onMembersChanged: () => undefined,
      onLogsOpen: (opening) => this.reportedLogEnds.open(process, opening, this.incarnation),
      genesis,
      resumeKeyId: resumeKeyIdOf(genesis.clusterId),
      openPartition: files.openPartition,
      openSnapshots: files.openSnapshots,
      archiveOf: archive?.archiveOf,
      keyIndex: this.storageFaults?.wrapKeys(keyIndex, process) ?? keyIndex,
      stateStore: this.storageFaults?.wrapState(stateStore, process) ?? stateStore,
      peerRequests,
      deltasOf,
      space,
      storage: { ...plan.storage, retention: this.retention, scrubRoundMs: 0 },
      timers: new SimTimers(process, clock),
      zones: (name) => FAST_ZONES.get(name),
      transport: { send: (to, message) => this.#send(process, to, message) },
      isConnected: (node) => this.#options.other(node)?.isUp === true,
      ...(lanes && { laneProgress: (node: NodeId) => lanes.progress(id, node) }),
      prober: plan.probesAddresses ? simProber(process, (node) => this.#options.other(node)) : undefined,
      chainDigest,
      seed: random.next(),
      invariants: this.#options.invariants,
      observe: (event) => this.#observe(event, known),
      trace: onStep === undefined ? undefined : { run: ++this.#runs, write: onStep },
      fatal: (error) => this.#fail('node-failed', error),
    });
    this.#node = node;
    this.#files = files;
    this.#archive = archive;
    watchApplied(node, this.#options);
    archive?.start(node);
    this.#leave();
  }

  #watchSpace(timers: SimTimers, known: Set<DamagedRange>): FreeSpace {
    const reserveBytes = this.#options.plan.storage.spaceReserveBytes;
    return new FreeSpace({ freeBytes: async () => this.freeBytes, reserveBytes, timers, observe: (event) => this.#observe(event, known) });
  }

  /** Handles an event of the node. `known` has the damaged ranges that its driver has detected. */
  #observe(event: NodeEvent, known: Set<DamagedRange>): void {
    const { id, checkers, trace, scheduler, coverage } = this.#options;
    coverage.hit(event.kind === 'core' ? `core: ${event.event.kind}` : `driver: ${event.kind}`);
    this.keys?.observe(event);
    if (event.kind === 'installed') checkers.get(event.partition)?.committed.pause?.installed(id);
    if (event.kind === 'core') {
      if (event.event.kind === 'stepped-down') coverage.hit(`core: stepped-down, ${event.event.reason}`);
      trace.add(
        scheduler.now,
        id,
        event.event.kind,
        event.partition,
        'term' in event.event ? event.event.term : event.event.kind === 'claim-settled' ? event.event.claim.term : event.event.index,
      );
      if (event.event.kind === 'became-leader') {
        this.hasLed = true;
        const storage = this.#node?.partition(event.partition)?.storageStatus();
        const status = this.#node?.partition(event.partition)?.status();
        // A damaged range that a snapshot covers may no longer exist on any node.
        const needed = storage?.damage.filter((range) => known.has(range) && range.to > storage.snapshotIndex) ?? [];
        checkers.get(event.partition)?.becameLeader(id, event.event.term, { isDamaged: needed.length > 0, status });
      }
      return;
    }
    if (this.#options.archive !== undefined) this.#countArchiveEvent(event);
    if (event.kind === 'damage-found') known.add(event.range);
    if (event.kind === 'waiting-for-repair') this.complaints.push(`${event.from}..${event.to}: ${event.why}`);
    // A snapshot may fail only because an fsync failed, the disk filled up during its completion, or the same one is
    // already being received from a peer, or a block of the key index is corrupt.
    if (event.kind === 'snapshot-failed' && !/EIO|BUSY|not enough free disk space|has a corrupt block/.test(event.why)) {
      this.#options.report('state', `${id} cannot write the snapshot of entry ${event.index}: ${event.why}`);
    }
    // A peer can supply a snapshot, but neither a crash nor corruption within the fault model may make that necessary.
    // The exceptions: a lost segment and seal can hide the terms of the entries at which the node's snapshots were
    // taken, and thin snapshots are useless without the key index.
    const isDamaged = event.kind === 'waiting-for-snapshot' && this.partitions().some(({ damage }) => damage.length > 0);
    if (event.kind === 'waiting-for-snapshot' && !this.#options.beyond && !isDamaged && !this.lacksKeys)
      this.#options.report('start-failed', `${id}: ${event.why}`);
    if (event.kind === 'diverged') this.#options.report('state', `${id} finds that ${event.node} differs at ${event.index}: ${event.what}`);
    const details = event.kind === 'unfit' ? [event.reason] : event.kind === 'key-fetch-stalled' ? [event.why] : [];
    trace.add(scheduler.now, id, event.kind, 'partition' in event ? event.partition : 0, ...details);
  }

  #countArchiveEvent(event: NodeEvent): void {
    const { coverage, other } = this.#options;
    if (event.kind === 'waiting-for-snapshot' && this.lacksKeys) coverage.hit('archive: a node needs the keys of a peer');
    if (event.kind === 'store-rebuilding' && event.why.includes('archive is replayed')) {
      coverage.hit('archive: replayed into a key index');
      this.replayedPartitions.add(event.partition);
    }
    if (event.kind === 'snapshot-completed' && this.#requested.delete(`${event.partition} ${event.index}`))
      coverage.hit('archive: completed on request of a peer');
    if (event.kind !== 'installed') return;
    const leader = other(this.#node?.partition(event.partition)?.status().leader ?? this.id);
    if (leader !== undefined && leader !== this && leader.#holdsLog(event.partition))
      coverage.hit('archive: installed while the leader holds its log');
  }

  /** Whether it keeps a segment that its retention policy, its snapshots and the archive would let it delete. */
  #holdsLog(partition: number): boolean {
    const excess = this.#files?.excessThrough(partition);
    return excess !== undefined && this.#archive?.allowsCompaction(partition, excess) === true;
  }

  /** Shuts down permanently if the node was removed. A node that is still opening does so afterwards. */
  #leave(): void {
    if (this.belonging.isRemoved) this.shutDown(() => this.#setStanding('removed'));
  }

  #directoryOptions(process: SimProcess): DataDirectoryOptions {
    const { incarnation } = this;
    const { id, plan } = this.#options;
    const { firstSegmentBytes, segmentBytes } = plan;
    const mounted = this.disk.mount(process);
    const disk = this.storageFaults?.wrapDisk(mounted, process) ?? mounted;
    return { disk, path: DATA, nodeId: id, newIncarnation: () => incarnation, firstSegmentBytes, segmentBytes };
  }

  #send(process: SimProcess, to: NodeId, message: PeerMessage): void {
    if (process.isLongDead) throw new Error(`a dead process of ${this.id} sends`);
    if (!process.alive) return;
    const { id, checkers, network, trace, scheduler, coverage } = this.#options;
    const { kind, term } = message.message;
    trace.add(scheduler.now, id, kind, to, message.partition, term);
    coverage.sent(kind);
    checkers.get(message.partition)?.sent(id, message, this.#node?.partition(message.partition)?.status());
    if (!this.belonging.knows(to)) {
      coverage.hit('members: a message to an unknown peer');
      return;
    }
    network.transport(id).send(to, message);
  }

  #receive(message: PeerMessage): void {
    const { from } = message.message;
    if (!this.belonging.hears(from) || this.#options.other(from)?.reportedLogEnds.isHeardBy(this.#node) !== true) return;
    const role = this.#node?.partition(message.partition)?.status().role;
    if (role !== undefined) this.#options.coverage.received(message.message.kind, role);
    this.#node?.receive(from, message);
  }

  #fail(kind: 'node-failed' | 'start-failed', error: unknown): void {
    const { report, trace, scheduler, beyond, onEnded } = this.#options;
    this.crashes++;
    if (onEnded !== undefined || (beyond && saysWhatIsLost(error))) {
      this.#trace('refuses to continue');
      this.complaints.push(String(error));
      this.#end();
      onEnded?.(this.id, error);
      return;
    }
    if (isFailedSync(error)) {
      this.#trace('fails with its disk');
      const process = this.#process;
      scheduler.after(0, () => {
        if (this.#process === process && process !== undefined) this.onExpectedFailure();
      });
      return;
    }
    trace.add(scheduler.now, this.id, 'fails', String(error));
    report(kind, `${this.id}: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`);
  }

  #end(): void {
    if (this.#process !== undefined && this.#node === undefined) this.#options.coverage.hit('node: dies while starting');
    if (this.#node !== undefined && [...this.#options.checkers.values()].some((checker) => checker.isJoint(this.id))) {
      this.#options.coverage.hit('members: a node ends in a joint configuration');
    }
    this.#hasLostKeys = this.#isRebuildingKeys;
    this.#hasLostSnapshots = this.lacksSnapshots;
    this.hasLed = false;
    this.#requested.clear();
    this.#files = undefined;
    this.#archive = undefined;
    this.#process?.die();
    this.#process = undefined;
    this.belonging.end();
    this.#node = undefined;
    this.#keys.crash();
    this.#state.crash();
  }

  #trace(what: string, detail?: string): void {
    this.#options.coverage.hit(`node: ${what}${detail === undefined ? '' : ` ${detail}`}`);
    this.#options.trace.add(this.#options.scheduler.now, this.id, what, detail);
  }
}
