// Opens the object store that an archive's URL names.
import { type BucketUrl, parseArchiveUrl } from './archive-url.ts';
import type { Driver } from './driver.ts';
import { FileStore } from './file-store.ts';
import type { ObjectStore, StoreOptions, StoreSettings } from './object-store.ts';

export { type ArchiveUrl, parseArchiveUrl } from './archive-url.ts';

type OpenDriver = (bucket: string, settings: StoreSettings, options: StoreOptions) => Promise<Driver<unknown>>;

/** The vendors' libraries take time and memory to load, so a process loads only the driver that it uses. */
const DRIVERS: Record<BucketUrl['kind'], () => Promise<{ readonly openDriver: OpenDriver }>> = {
  s3: () => import('./s3/s3-driver.ts'),
  gs: () => import('./google/google-driver.ts'),
  azblob: () => import('./azure/azure-driver.ts'),
};

/** Makes no network request. Rejects with `StoreError` if the settings or the directory are unusable. */
export async function openStore(settings: StoreSettings, options: StoreOptions): Promise<ObjectStore> {
  const location = parseArchiveUrl(settings.url);
  return location.kind === 'file' ? FileStore.open(location, options) : openRemoteStore(location, settings, options);
}

async function openRemoteStore(location: BucketUrl, settings: StoreSettings, options: StoreOptions) {
  const [{ RemoteStore }, { openDriver }] = await Promise.all([import('./remote-store.ts'), DRIVERS[location.kind]()]);
  return new RemoteStore(location, await openDriver(location.bucket, { ...settings, url: location.url }, options), options);
}

/** Runs `checkWritable` for a command. As for a node, a missing directory is an error. */
export async function checkStoreWrites(settings: StoreSettings, env: StoreOptions['env']): Promise<void> {
  const store = await openStore(settings, { env, isReadOnly: false, needsDirectory: true });
  await store.checkWritable().finally(() => store.close());
}
