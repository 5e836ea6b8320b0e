// Tunes the garbage collection of V8 in a node, a gateway or a feed.
import { getHeapSpaceStatistics, getHeapStatistics, setFlagsFromString } from 'node:v8';

/**
 * How much a small heap may grow between two major collections, in percent of the live objects. By default V8 runs up
 * to four a second, because it counts the short-lived buffers of a busy node as growth. With a lower value, major
 * collections start before new buffers reach 64 MB, where a cheap minor collection would free the dead ones.
 */
const HEAP_GROWTH_PERCENT_MAX = 300;
/**
 * Caches and queues can make the heap large. Its growth between two major collections is then capped at about
 * this size, but the percentage never falls below `HEAP_GROWTH_PERCENT_STEP`.
 */
const HEAP_GROWTH_BYTES = 512 * 1024 * 1024;
/** The same cap, as a share of the memory limit of the process. */
const HEAP_GROWTH_SHARE = 1 / 8;
const HEAP_GROWTH_PERCENT_STEP = 25;
const HEAP_CHECK_MS = 1_000;

/**
 * V8 14.8 and later count only live buffers. Earlier versions run a major collection after every 64 MB of allocated
 * buffers: several times a second with large transactions. This option makes them behave like later versions.
 */
const COUNT_LIVE_BUFFERS = '--external-memory-accounted-in-global-limit';
/** The versions of V8 that have the option: those of Node.js 24 to 26. */
const HAS_OPTION = /^(13\.([6-9]|\d\d)|14\.[0-7])\./;

/**
 * With that option, dead buffers accumulate in proportion to the live ones, which is excessive with a large account
 * table. Once buffers reach this total size, their growth factor is capped if V8 supports that. Otherwise the option is
 * turned off.
 */
const LARGE_BUFFER_BYTES = 768 * 1024 * 1024;
/** The same threshold, as a share of the memory limit of the process. */
const LARGE_BUFFER_SHARE = 1 / 4;
const LIMIT_BUFFER_GROWTH = '--external-memory-max-growing-factor=1.1';
const HAS_BUFFER_LIMIT = /^14\.[67]\./;
const COUNT_ALL_BUFFERS = '--no-external-memory-accounted-in-global-limit';
/**
 * The option also counts buffers against the limit of the old generation, near which V8 collects continuously. It is
 * therefore turned off once the heap and the buffers together reach this share of that limit.
 */
const COUNTED_SHARE_MAX = 1 / 2;
/** The heap limit that V8 reports includes the young generation, which is largest in Node.js 24. */
const YOUNG_GENERATION_BYTES_MAX = 192 * 1024 * 1024;
/**
 * `--max-old-space-size` does not shrink the young generation. Below this heap limit, the old generation may have no
 * room for it, and V8 would then also collect continuously.
 */
const SMALL_HEAP_BYTES = 2 * YOUNG_GENERATION_BYTES_MAX;

/**
 * The objects of a pending transaction often survive one minor collection, so V8 would start to allocate them in the
 * old generation. There they keep everything they refer to alive until the next major collection.
 */
export function disablePretenuring(): void {
  setFlagsFromString('--no-allocation-site-pretenuring');
}

interface Usage {
  readonly heapBytes: number;
  readonly bufferBytes: number;
  readonly heapLimitBytes?: number;
}

/** The options for a version of V8, such as "14.6.202.34-node.34". V8 prints a warning for an unknown option. */
export function gcOptions(
  v8Version: string,
  { heapBytes, bufferBytes, heapLimitBytes = Number.POSITIVE_INFINITY }: Usage = { heapBytes: 0, bufferBytes: 0 },
  limitBytes = Number.POSITIVE_INFINITY,
): readonly string[] {
  const growthBytes = Math.min(HEAP_GROWTH_BYTES, HEAP_GROWTH_SHARE * limitBytes);
  const steps = Math.max(1, Math.floor((100 * growthBytes) / heapBytes / HEAP_GROWTH_PERCENT_STEP));
  const growth = `--heap-growing-percent=${Math.min(HEAP_GROWTH_PERCENT_MAX, steps * HEAP_GROWTH_PERCENT_STEP)}`;
  if (!HAS_OPTION.test(v8Version)) return [growth];
  if (heapBytes + bufferBytes >= COUNTED_SHARE_MAX * (heapLimitBytes - YOUNG_GENERATION_BYTES_MAX)) return [growth, COUNT_ALL_BUFFERS];
  if (bufferBytes < Math.min(LARGE_BUFFER_BYTES, LARGE_BUFFER_SHARE * limitBytes)) return [growth, COUNT_LIVE_BUFFERS];
  return HAS_BUFFER_LIMIT.test(v8Version) ? [growth, COUNT_LIVE_BUFFERS, LIMIT_BUFFER_GROWTH] : [growth, COUNT_ALL_BUFFERS];
}

/**
 * Sets the options, and keeps adapting them to the memory in use. V8 reads them after each collection. They are not
 * passed on the Node.js command line, because every launcher would need them, and Node.js refuses to start with an
 * option that it does not know.
 */
export function tuneGc(limitBytes?: number): void {
  let current: readonly string[] = [];
  const adapt = (): void => {
    const { used_heap_size: heapBytes, external_memory: bufferBytes, heap_size_limit: heapLimitBytes } = getHeapStatistics();
    const options = gcOptions(process.versions.v8, { heapBytes, bufferBytes, heapLimitBytes }, limitBytes);
    for (const option of options) if (!current.includes(option)) setFlagsFromString(option);
    current = options;
  };
  disablePretenuring();
  if (getHeapStatistics().heap_size_limit < SMALL_HEAP_BYTES) limitYoungGeneration();
  adapt();
  setInterval(adapt, HEAP_CHECK_MS).unref();
}

/** Both semi-spaces together. In Node.js 26, they would grow to a quarter of the memory of a mirror that catches up. */
const YOUNG_GENERATION_BYTES = 16 * 1024 * 1024;
const YOUNG_GENERATION_CHECK_MS = 100;

/** V8 reads the maximum size only at startup, so this stops the growth instead, until V8 shrinks the space again. */
export function limitYoungGeneration(): void {
  let factor = 2;
  setInterval(() => {
    const { space_size: bytes = 0 } = getHeapSpaceStatistics().find(({ space_name }) => space_name === 'new_space') ?? {};
    const wanted = bytes < YOUNG_GENERATION_BYTES ? 2 : 1;
    if (wanted !== factor) setFlagsFromString(`--semi-space-growth-factor=${wanted}`);
    factor = wanted;
  }, YOUNG_GENERATION_CHECK_MS).unref();
}
