// Finds the memory limit of a node's process, and derives the defaults of its memory budgets from it.
import { readFileSync } from 'node:fs';
import { totalmem } from 'node:os';
import type { AccountMemoryCeilings, StorageOptions } from '../../consensus/ports/storage-options.ts';
import { ACCOUNTS_MEMORY_BYTES, HOLDS_RESERVE_SHARE } from '../../consensus/vocabulary/limits.ts';
import type { KeyMemory } from '../../log/keys/run-directory.ts';

/** Reserved for the runtime, the caches and the queues. */
const BASE_BYTES = 256 * 1024 ** 2;
/** The share of the limit that open holds may always use, even if accounts have filled the default. */
const HOLDS_SHARE = 1 / 16;
/** Above that share, holds are admitted while the process uses less than this share of its limit. */
const USAGE_MAX = 3 / 4;
/** New accounts leave this share of the limit free, and at least these bytes, for bursts. Holds may use half of it. */
const HEADROOM_SHARE = 1 / 6;
const HEADROOM_BYTES_MIN = 160 * 1024 ** 2;
/** The default share of the key index. Accounts take less than half, which leaves 30% for everything else. */
const KEYS_SHARE = 1 / 5;

/** The lowest of the machine's memory and the limits of the process's cgroups. `root` contains `proc` and `sys`. */
export function memoryLimitOf(pid: number | 'self', root = ''): number {
  const groups = textOf(`${root}/proc/${pid}/cgroup`);
  const limits = [totalmem()];
  // Node.js reports no limit of a parent, such as a pod or a systemd slice, and none of another process.
  if (groups === '' || groups === textOf(`${root}/proc/self/cgroup`)) limits.push(process.constrainedMemory());
  for (const [, controllers = '', path = ''] of groups.matchAll(/^\d+:([^:]*):(.*)$/gm)) {
    if (controllers !== '' && !controllers.split(',').includes('memory')) continue;
    // A container may have its own group mounted as the root, so that the deeper directories are absent.
    for (const parts = path.split('/'); parts.length > 0; parts.pop()) {
      const read = (name: string): string => textOf(`${root}/sys/fs/cgroup/${controllers}${parts.join('/')}/${name}`);
      const values =
        controllers === ''
          ? [read('memory.max'), read('memory.high')]
          : [read('memory.limit_in_bytes'), /^hierarchical_memory_limit (\d+)$/m.exec(read('memory.stat'))?.[1]];
      limits.push(...values.map(Number));
    }
  }
  // Without a limit, a value is absent, 0, `max` or huge.
  return Math.min(...limits.filter((bytes) => bytes > 0));
}

function textOf(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return '';
  }
}

/** It stays below half of the limit, which leaves room for the key index, the reserve of holds, and garbage. */
export function accountsMemoryWithin(limitBytes: number): number {
  return Math.floor(Math.max((limitBytes - BASE_BYTES) / 2, limitBytes / 8));
}

/**
 * Lowers the default of `accounts.memory` to fit the limit. An existing ledger may exceed that, and its payments
 * depend on holds, so those continue while memory is free. A configured value that may not fit is kept, and applies
 * while memory is free.
 */
export function fitToMemory(storage: StorageOptions, limitBytes: number, processBytes = memoryGauge()): StorageOptions {
  const safeBytes = accountsMemoryWithin(limitBytes);
  if ((storage.accountsMemoryBytes ?? ACCOUNTS_MEMORY_BYTES) <= safeBytes) return storage;
  const isInShare = (holdsBytes: number): boolean => holdsBytes <= HOLDS_SHARE * limitBytes;
  if (storage.accountsMemoryBytes === undefined) {
    const hasRoomForHolds = (holdsBytes: number): boolean => isInShare(holdsBytes) || processBytes() < USAGE_MAX * limitBytes;
    return { ...storage, accountsMemoryBytes: safeBytes, hasRoomForHolds };
  }
  const headroomBytes = Math.max(HEADROOM_SHARE * limitBytes, HEADROOM_BYTES_MIN);
  const accountCeilings = (usedBytes: number): AccountMemoryCeilings => {
    const fullBytes = usedBytes + limitBytes - processBytes();
    return {
      accounts: Math.floor(Math.max(safeBytes, fullBytes - headroomBytes)),
      holds: Math.floor(Math.max((1 + HOLDS_RESERVE_SHARE) * safeBytes, fullBytes - headroomBytes / 2)),
    };
  };
  return { ...storage, accountCeilings, hasRoomForHolds: isInShare };
}

/** Linux needs a free file descriptor for a measurement. Without one, the gauge repeats its last value. */
function memoryGauge(): () => number {
  let bytes = 0;
  return () => {
    try {
      bytes = anonymousBytes();
      return bytes;
    } catch {
      return bytes;
    }
  };
}

/** The resident memory of this process. On Linux it excludes mapped files, which the kernel can evict. */
function anonymousBytes(): number {
  const kibibytes = /^RssAnon:\s*(\d+) kB$/m.exec(textOf('/proc/self/status'))?.[1];
  return kibibytes === undefined ? process.memoryUsage.rss() : 1024 * Number(kibibytes);
}

/**
 * The budget of the key index. A configured value is strict. By default, final runs that are not in a level yet may
 * exceed it, because an upgraded node held all of their filters, and would be far slower without them.
 */
export function keyMemoryOf({ keyMemoryBytes }: { readonly keyMemoryBytes?: number }, limitBytes: number): KeyMemory {
  return {
    bytes: keyMemoryBytes ?? Math.floor(KEYS_SHARE * limitBytes),
    backlogBytes: keyMemoryBytes ?? Math.floor(USAGE_MAX * limitBytes),
  };
}

/** The largest `storage.keyMemory` that is safe beside full accounts. It is never below the default. */
export function keyMemoryWithin(limitBytes: number, { accountsMemoryBytes }: { readonly accountsMemoryBytes: number }): number {
  const budgetsBytes = Math.min(USAGE_MAX * limitBytes, limitBytes - BASE_BYTES);
  return Math.floor(Math.max(budgetsBytes - accountsMemoryBytes, KEYS_SHARE * limitBytes));
}
