// The read calls of the client. Views, consumers and transfers are built on this interface and not on the `Ledgerline`
// class, which creates them. ledgerline.ts documents each call.
import type { CommittedTransaction, ReadOptions } from '../api/api.ts';
import type { AccountReads } from '../api/api-account-reads.ts';
import type { TailOptions } from '../api/api-tail.ts';
import type { PartitionState } from './state.ts';
import type { Tail } from './tail.ts';

export interface LedgerReader {
  readonly cluster: string;
  readonly partitions: number;
  tail(options?: TailOptions): Tail;
  get(offset: number, options?: ReadOptions): Promise<CommittedTransaction | undefined>;
  committedOffset(options?: ReadOptions): Promise<number>;
  accounts(options: { readonly partition: number }): Pick<AccountReads, 'get' | 'list'>;
  state(options?: { readonly partition?: number | undefined }): PartitionState;
}
