// `memoryLedger`: the options, the node behind the faults, and the client that comes with them.
import { Ledgerline, LedgerlineError, type PayloadTypes } from '@ledgerline/client';
import type * as api from '@ledgerline/client/testing';
import { PARTITIONS_MAX } from '../../consensus/vocabulary/limits.ts';
import { Delays } from './delays.ts';
import { Faults } from './faults.ts';
import { type MemoryNode, openMemoryNode } from './memory-node.ts';
import { checkWhole } from './options.ts';

/** A delay that is longer looks like a node that is dead. */
const DELAY_MS_MAX = 1_000;
const SEED_MAX = 2 ** 32 - 1;

export const memoryLedger: typeof api.memoryLedger = async <Types extends PayloadTypes>(options: api.MemoryLedgerOptions<Types> = {}) => {
  const partitions = checkWhole(options.partitions ?? 1, { what: 'partitions', min: 1, max: PARTITIONS_MAX });
  const seed = checkWhole(options.seed ?? 1, { what: 'seed', min: 0, max: SEED_MAX });
  const faults = new Faults(new Delays({ seed, ...checkDelay(options.delayMs ?? [0, 0]) }));
  const node = await openMemoryNode({ partitions, seed, seenAs: (real) => faults.seenAs(real) });
  const url = `ledgerline://${node.address}`;
  try {
    return new RunningMemoryLedger({ url, node, faults, ledger: await Ledgerline.connect(url, { name: 'testing', types: options.types }) });
  } catch (error) {
    await node.close();
    throw error;
  }
};

interface Parts<Types extends PayloadTypes> {
  readonly url: string;
  readonly node: MemoryNode;
  readonly faults: Faults;
  readonly ledger: Ledgerline<Types>;
}

class RunningMemoryLedger<Types extends PayloadTypes> implements api.MemoryLedger<Types> {
  readonly url: string;
  readonly ledger: Ledgerline<Types>;
  readonly #node: MemoryNode;
  readonly #faults: Faults;

  constructor({ url, node, faults, ledger }: Parts<Types>) {
    this.url = url;
    this.ledger = ledger;
    this.#node = node;
    this.#faults = faults;
  }

  loseNextAnswer(): void {
    this.#faults.loseNextAnswer();
  }

  loseAnswers<T>(during: () => Promise<T>): Promise<T> {
    return this.#faults.loseAnswers(during);
  }

  beforeNextCommit(rival: (ledger: Ledgerline<Types>) => Promise<unknown>): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#faults.addRival(async () => {
        try {
          await rival(this.ledger);
          resolve();
        } catch (error) {
          reject(error);
        }
      });
    });
  }

  async close(): Promise<void> {
    this.#faults.close();
    await this.ledger.close();
    await this.#node.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}

function checkDelay(delayMs: readonly [number, number]): { readonly leastMs: number; readonly mostMs: number } {
  const [leastMs, mostMs] = Array.isArray(delayMs) ? delayMs : [Number.NaN, Number.NaN];
  if (leastMs >= 0 && leastMs <= mostMs && mostMs <= DELAY_MS_MAX) return { leastMs, mostMs };
  throw new LedgerlineError('INVALID', `delayMs is [${delayMs}], not [least, most] between 0 and ${DELAY_MS_MAX}`);
}
