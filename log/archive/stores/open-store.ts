// Opens the object store that an archive's URL names.
import { parseArchiveUrl } from './archive-url.ts';
import { FileStore } from './file-store.ts';
import type { ObjectStore, StoreOptions, StoreSettings } from './object-store.ts';

export { type ArchiveUrl, parseArchiveUrl } from './archive-url.ts';

/** Makes no network request. Rejects with `StoreError` if the settings or the directory are unusable. */
export async function openStore(settings: StoreSettings, options: StoreOptions): Promise<ObjectStore> {
  const location = parseArchiveUrl(settings.url);
  if (location.kind === 'file') return FileStore.open(location, options);
  // The AWS SDK takes time and memory to load, so only processes that use S3 load it.
  const { S3Store } = await import('./s3-store.ts');
  return S3Store.open(location, settings, options);
}

/**
 * Checks that an S3 store accepts uploads and enforces conditional writes. Rejects with `AccessDeniedError` or another
 * `StoreError`. It does nothing for a directory.
 */
export async function checkStoreWrites(settings: StoreSettings, env: StoreOptions['env']): Promise<void> {
  const location = parseArchiveUrl(settings.url);
  if (location.kind === 'file') return;
  const { S3Store } = await import('./s3-store.ts');
  const store = await S3Store.open(location, settings, { env, isReadOnly: false });
  await store.checkWrites().finally(() => store.close());
}
