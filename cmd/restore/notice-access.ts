// Opens the notices of an archive of which a restore knows only the URL, by selecting its store and its key.

import { locateLink, settingsForProviderOf } from '../../log/archive/locate-link.ts';
import { Notices } from '../../log/archive/notices.ts';
import type { StoreSettings } from '../../log/archive/stores/object-store.ts';
import { openStore } from '../../log/archive/stores/open-store.ts';
import type { ArchiveAccess } from '../../log/identity/archive-source-file.ts';
import type { NodeContext } from './request.ts';

export interface NoticeContext extends NodeContext {
  /** The archive that the command's flags describe. Its store and its key may differ from the configured ones. */
  readonly access?: ArchiveAccess | undefined;
}

/** Returns `undefined` if the location has no archive. */
export async function withNotices<T>(
  url: string,
  options: NoticeContext & { readonly isReadOnly: boolean },
  body: (notices: Notices) => Promise<T>,
): Promise<T | undefined> {
  const { config, env, signal, access, isReadOnly } = options;
  const listed = config.history?.archives.find(({ settings }) => settings.url === url);
  const settings = listed !== undefined && access?.settings.url !== url ? listed.settings : await settingsOf(url, options);
  const store = await openStore(settings, { env, isReadOnly, needsDirectory: true });
  const close = (): void => store.close();
  signal.addEventListener('abort', close);
  try {
    signal.throwIfAborted();
    const keyFiles = [access, listed, config.archive].flatMap((known) => known?.keyFile ?? []);
    const notices = await Notices.open(store, [...keyFiles, ...(config.archive?.formerKeyFiles ?? []), undefined]);
    return notices && (await body(notices));
  } finally {
    signal.removeEventListener('abort', close);
    close();
  }
}

/** For a URL that the operator has not named. Returns `undefined` if no setting locates its store. */
export function locatedAccess(access: ArchiveAccess, { config, env }: NoticeContext): Promise<ArchiveAccess | undefined> {
  const located = locateLink(access.settings.url, { source: access.settings, configured: config.archive?.settings, env });
  return located.then(() => access).catch(() => undefined);
}

/** Like `locateLink`, it never guesses the store, unless the operator has named the URL. */
async function settingsOf(url: string, { config, access, env }: NoticeContext): Promise<StoreSettings> {
  const configured = settingsForProviderOf(url, config.archive?.settings);
  if (access?.settings.url !== url) {
    const known = { source: configured === undefined ? access?.settings : undefined, configured, env };
    // The callers print only `what`.
    return locateLink(url, known, ({ setting, variables }) => ({
      what: `this command has no ${setting} for it. Set ${variables}, or list it under history.archives in a copy of the configuration`,
      next: 'Then repeat the command.',
    }));
  }
  if (configured === undefined || configured.endpoint !== access.settings.endpoint) return access.settings;
  // The bucket may refuse a mark without its server-side encryption.
  return { ...access.settings, serverSideEncryption: configured.serverSideEncryption, kmsKeyId: configured.kmsKeyId };
}
