// The context in which a lone node with an uncompacted log and no record opens its archive for writing.
import type { ArchiveConfig } from '../../cmd/server/archive/archive-config.ts';
import type { WriterContext } from '../../cmd/server/archive/archive-connections.ts';
import { KnownArchives } from '../../log/archive/known-archives.ts';
import { emptyBase } from '../../log/format/log-end.ts';

export function writerOf(config: ArchiveConfig, overrides: Partial<WriterContext> = {}): WriterContext {
  return {
    known: new KnownArchives({ current: config, partitions: 1, recorded: [], save: async () => undefined }),
    askPeers: async () => [],
    compaction: () => 'none',
    positions: () => [{ base: emptyBase(), appliedOffset: 0 }],
    ...overrides,
  };
}
