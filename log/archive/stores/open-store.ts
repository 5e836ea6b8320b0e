// Opens the object store that an archive's URL names.
import { parseArchiveUrl } from './archive-url.ts';
import { FileStore } from './file-store.ts';
import { type ObjectStore, StoreError, type StoreSettings } from './object-store.ts';

export { type ArchiveUrl, parseArchiveUrl } from './archive-url.ts';

export interface StoreOptions {
  /** The source of the `AWS_*` variables. */
  readonly env: Readonly<Record<string, string | undefined>>;
  /** A read-only store creates nothing, and rejects `create`. */
  readonly isReadOnly: boolean;
}

/** Makes no network request. Rejects with `StoreError` if a setting is invalid, or a directory cannot be created. */
export async function openStore(settings: StoreSettings, options: StoreOptions): Promise<ObjectStore> {
  const location = parseArchiveUrl(settings.url);
  if (location.kind === 'file') return FileStore.open(location, options);
  throw new StoreError(`${location.url}: this version supports only file:// archives`);
}
