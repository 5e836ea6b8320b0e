// The object that records the cluster format of an archive's history. It is separate from `archive.json`, which never
// changes, because a cluster can be finalized after it has created its archive. See FORMAT.md ("Cluster format").
import { type ClusterFormat, isClusterFormat, NEWEST_CLUSTER_FORMAT } from '../../consensus/ports/cluster-format.ts';
import { fromStore, objectTooNew } from './archive-errors.ts';
import type { ObjectStore } from './stores/object-store.ts';

export const FORMAT_MARKER_PREFIX = 'cluster-format-';
/** The format of an archive without a marker. No release with only a lower format can read an archive. */
export const UNMARKED_FORMAT = 2;

/** Only the name counts, so a marker in cold storage works too. Rejects with `STORE`, `VERSION`. */
export async function readArchiveFormat(store: ObjectStore): Promise<ClusterFormat> {
  const { objects } = await fromStore(store.list(''));
  const marked = objects.flatMap((name) => new RegExp(`^${FORMAT_MARKER_PREFIX}(\\d+)$`).exec(name)?.[1] ?? []);
  const format = Math.max(UNMARKED_FORMAT, ...marked.map(Number));
  if (isClusterFormat(format)) return format;
  throw objectTooNew(store.url, `it has cluster format ${format}, this version supports up to ${NEWEST_CLUSTER_FORMAT}`);
}

/** Creates the marker, unless the archive has at least this format. Rejects with `STORE`, `VERSION`. */
export async function raiseArchiveFormat(store: ObjectStore, format: ClusterFormat): Promise<void> {
  if (format <= UNMARKED_FORMAT || format <= (await readArchiveFormat(store))) return;
  await fromStore(store.create(`${FORMAT_MARKER_PREFIX}${format}`, Buffer.from(`${format}\n`)));
}
