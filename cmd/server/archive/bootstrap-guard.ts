// Keeps a new cluster from bootstrapping unless its archive location is known to hold no history. After the loss of all
// disks, an empty ledger would otherwise accept old idempotency keys as new. This module is loaded only for a node
// that may bootstrap a new ledger with an archive.
import { fileURLToPath } from 'node:url';
import { messageOf } from '../../../consensus/vocabulary/message-of.ts';
import { holdsHistory } from '../../../log/archive/archive.ts';
import type { ObjectStore, StoreOptions, StoreSettings } from '../../../log/archive/stores/object-store.ts';
import { openStore } from '../../../log/archive/stores/open-store.ts';
import { shellLine } from '../../shared/shell.ts';
import { findUnmountedVolume, MOUNT_REMEDY } from '../../shared/unmounted-volume.ts';

/** The pause between checks. An empty location is also checked again, because the other nodes may start much later. */
const CHECK_INTERVAL_MS = 2_000;

/** Checks the location until it is closed. It writes no object, and needs no encryption key. */
export class BootstrapGuard {
  readonly #settings: StoreSettings;
  readonly #options: StoreOptions;
  /** Kept between checks, so that a volume that is unmounted meanwhile does not pass for an empty location. */
  #store: ObjectStore | undefined;
  #blocker: string | undefined;
  #timer: NodeJS.Timeout | undefined;
  #isClosed = false;

  constructor(settings: StoreSettings, env: NodeJS.ProcessEnv) {
    this.#settings = settings;
    this.#options = { env, isReadOnly: false, needsDirectory: true };
    this.#blocker = `is checking that ${settings.url} holds no ledger`;
    void this.#poll();
  }

  /** See `FormingConfig.blocker`. */
  readonly blocker = (): string | undefined => this.#blocker;

  /** Aborts the check in progress. Idempotent. */
  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    this.#store?.close();
  }

  /** Never rejects. */
  async #poll(): Promise<void> {
    this.#blocker = await this.#check();
    if (!this.#isClosed) this.#timer = setTimeout(() => void this.#poll(), CHECK_INTERVAL_MS);
  }

  async #check(): Promise<string | undefined> {
    const { url } = this.#settings;
    const restore = `\`${shellLine(['ledgerline', 'restore', url, '--config', 'FILE', '--replace'])}\``;
    try {
      const volume = url.startsWith('file:') ? await findUnmountedVolume(fileURLToPath(url)) : undefined;
      if (volume !== undefined)
        return `does not bootstrap a new cluster, because the volume ${volume} of ${url} is not mounted. ${MOUNT_REMEDY}`;
      this.#store ??= await openStore(this.#settings, this.#options);
      if (this.#isClosed) this.#store.close();
      if (!(await holdsHistory(this.#store))) return undefined;
    } catch (error) {
      return (
        `does not bootstrap a new cluster until it can read ${url}, which may hold a ledger to recover with ${restore}. ` +
        `To start a new ledger without that store, remove the archive section on all nodes. The last check failed: ${messageOf(error)}`
      );
    }
    return (
      `does not bootstrap a new cluster, because ${url} holds the history of a ledger. If its nodes still have their data, start them. ` +
      `If the data is lost, stop the nodes, move their data directories away, and run ${restore} on each. ` +
      'To start a new, empty ledger instead, set archive.url to an unused location on all nodes, and restart them'
    );
  }
}
