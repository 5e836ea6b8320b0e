// The limits of packing, and what its two jobs need of the packer that runs them.
import type { ArchivedHistory } from '../../../consensus/ports/archive.ts';
import type { PartitionService } from '../../../consensus/ports/service.ts';
import type { LostThrough } from '../accepted-loss.ts';
import type { ArchivedPartition } from '../archive-types.ts';
import { BALANCES_TRANSACTIONS_MIN } from '../read/find-balances.ts';
import type { Work } from './pack-pacer.ts';

export const PACK_LIMITS = {
  /** A quiet ledger writes this many chunks in 2.3 hours, so a year has 4,000 packs. */
  chunksMax: 4096,
  /** A shorter pack is written once this many unpacked chunks have left the local log, because reads then need them. */
  chunksMin: 100,
  /** A block ends at either limit. It then takes a few milliseconds to decode. */
  blockBytes: 256 * 1024,
  blockEntries: 2048,
  /** Balances are stored at multiples of this time, which are midnights in UTC. */
  dayMs: 86_400_000,
  balancesTransactionsMin: BALANCES_TRANSACTIONS_MIN,
  /** How often the packer looks for a day without balances, and for packs that have been deleted. */
  reviewMs: 600_000,
};

export type PackLimits = typeof PACK_LIMITS;

export type PackedService = Pick<PartitionService, 'status' | 'logBase' | 'accountStats' | 'scanAccounts'>;

export type PackerEvent =
  | { readonly kind: 'pack-uploaded'; readonly pack: number; readonly chunks: number; readonly bytes: number; readonly offset: number }
  | { readonly kind: 'balances-uploaded'; readonly offset: number; readonly bytes: number }
  | { readonly kind: 'packing-failed'; readonly why: string };

export interface JobContext {
  readonly limits: PackLimits;
  readonly archive: ArchivedPartition;
  readonly history: ArchivedHistory;
  readonly service: PackedService;
  readonly lostThrough?: LostThrough;
  /** Rejects if the location does not hold the archive at present. */
  checkIdentity(): Promise<void>;
  /** Waits until the work since the last call is earned. Rejects if this node must stop packing. */
  pause(work: Work): Promise<void>;
  observe(event: PackerEvent): void;
}
