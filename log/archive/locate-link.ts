// Selects the settings for an archive of which only the URL is known. A URL does not name its store, and neither
// requests nor credentials must be sent to AWS on a guess. See docs/internals/archive.md ("Links").
import { fromStore } from './archive-errors.ts';
import { ArchiveError } from './archive-types.ts';
import type { StoreOptions, StoreSettings } from './stores/object-store.ts';
import { hasAmbientLocation } from './stores/s3-settings.ts';

interface KnownSettings extends Pick<StoreOptions, 'env'> {
  /** Those of a restore. They have an endpoint or a region, unless the restore could not locate its archive. */
  readonly source: StoreSettings | undefined;
  /** The `archive` section. Without an endpoint, it selects AWS. */
  readonly configured: StoreSettings | undefined;
}

/** Makes no request. Rejects with `STORE` if no setting locates the archive. */
export async function locateLink(url: string, known: KnownSettings): Promise<StoreSettings> {
  if (!url.startsWith('s3:')) return { url };
  const [source, configured] = [known.source, known.configured].map((settings) => (settings?.url.startsWith('s3:') ? settings : undefined));
  if ((source?.endpoint ?? source?.region) !== undefined) return { ...source, url };
  if (configured !== undefined || (await fromStore(hasAmbientLocation(known.env)))) return { ...(configured ?? source), url };
  throw new ArchiveError('STORE', {
    what: `${url} holds earlier history of this cluster, but this node has no S3 endpoint or region for it`,
    next: 'Add it to history.archives, or set AWS_ENDPOINT_URL_S3 or AWS_REGION in the environment of this node, and restart it.',
  });
}
