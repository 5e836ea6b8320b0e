// Divides the slow tests and the planted bugs into shards, of which the short form of CI runs one. The product's
// sources select it, so that a run can be repeated, and a change to a page does not alter the choice.
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** With this many, the longest shard fits into the 30 minutes of `.ci/run`. They are numbered from 1. */
export const SHARDS = 16;
/** The shard of a test process. Without this variable, it runs the cases of all shards. */
export const SHARD_VARIABLE = 'LEDGERLINE_TEST_SHARD';

const PRODUCT_PATHS = ['client-sdk', 'cmd', 'consensus', 'deploy', 'log', 'rpc', ':!*.md'];

/** The shard for the tracked sources of this working tree. */
export function shardOfSources(root: string): number {
  const tracked = execFileSync('git', ['ls-files', '-z', '--', ...PRODUCT_PATHS], { cwd: root, encoding: 'utf8' });
  const hash = createHash('sha256');
  for (const path of tracked.split('\0').slice(0, -1)) {
    if (existsSync(join(root, path))) hash.update(`${path}\0`).update(readFileSync(join(root, path)));
  }
  return (hash.digest().readUInt32BE() % SHARDS) + 1;
}

/** Distributes the items round-robin. If there are fewer items than shards, they repeat, so that no shard is empty. */
export function itemsOfShard<T>(items: readonly T[], shard: number): T[] {
  const period = Math.min(SHARDS, items.length);
  return items.filter((_, position) => position % period === (shard - 1) % period);
}

/** The cases that this test process runs. */
export function inShard<T>(cases: readonly T[]): readonly T[] {
  const shard = process.env[SHARD_VARIABLE];
  return shard === undefined ? cases : itemsOfShard(cases, Number(shard));
}
