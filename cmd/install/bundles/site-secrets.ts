// Reads the secrets that site.yaml names, and generates the others once, in the directory `secrets`.
// site-keys.ts has the keys of the archive, and site-credentials.ts the credentials of its store.
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { checkDatabaseUrl } from '../../feeds/database-url.ts';
import { newSecret, readSecrets } from '../../feeds/webhook/secrets.ts';
import { readTokenFile } from '../../gateway/token-file.ts';
import { pathOf } from '../../shared/paths.ts';
import { replaceFile } from './bundle.ts';
import { feedsOf, readText, type Site, siteError } from './site-file.ts';
import { loadBrokerFiles } from './site-publishers.ts';

/** By name: `tokens.txt`, `FEED.database`, `WEBHOOK.secret`, and the files of the publishers. */
export async function loadSecrets(site: Site, out: string): Promise<ReadonlyMap<string, string>> {
  const given = (path: string): string => pathOf(path, dirname(site.file));
  const kept = async (name: string, initial: string): Promise<string> => {
    const path = join(out, 'secrets', name);
    if (!existsSync(path)) await replaceFile(path, initial);
    return path;
  };
  const texts = await loadBrokerFiles(site);
  for (const [name, { databaseFile }] of feedsOf(site)) {
    const url = (await readText(given(databaseFile))).trim();
    if (!/^postgres(?:ql)?:\/\/\S+$/.test(url))
      throw siteError(`${given(databaseFile)} must contain only a PostgreSQL URL`, 'write e.g. postgres://finance:PASSWORD@db/books');
    checkDatabaseUrl(url, { env: {}, source: given(databaseFile) });
    texts.set(`${name}.database`, url);
  }
  for (const [name, { secretFile }] of Object.entries(site.webhooks)) {
    const path = secretFile === undefined ? await kept(`${name}.secret`, `${newSecret()}\n`) : given(secretFile);
    await readSecrets(path);
    texts.set(`${name}.secret`, await readText(path));
  }
  texts.set('tokens.txt', `${(await readTokenFile(await kept('tokens.txt', ''))).lines.join('\n')}\n`);
  return texts;
}
