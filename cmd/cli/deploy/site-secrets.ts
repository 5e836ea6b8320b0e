// Reads the secrets that site.yaml names, and generates the others once, in the directory `secrets`.
// site-keys.ts has the keys of the archive.
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { newSecret, readSecrets } from '../../feeds/webhook/secrets.ts';
import { readTokenFile } from '../../gateway/token-file.ts';
import { pathOf } from '../../shared/paths.ts';
import { replaceFile } from './bundle.ts';
import { readText, type Site, siteError } from './site-file.ts';

export interface SiteSecrets {
  /** The variables for the archive's store. */
  readonly credentials: Readonly<Record<string, string>>;
  /** By name: `tokens.txt`, `FEED.database` and `WEBHOOK.secret`. */
  readonly texts: ReadonlyMap<string, string>;
}

export async function loadSecrets(site: Site, out: string): Promise<SiteSecrets> {
  const given = (path: string): string => pathOf(path, dirname(site.file));
  const kept = async (name: string, initial: string): Promise<string> => {
    const path = join(out, 'secrets', name);
    if (!existsSync(path)) await replaceFile(path, initial);
    return path;
  };
  const { credentialsFile } = site.archive;
  const credentials = credentialsFile === undefined ? {} : await readVariables(given(credentialsFile));
  const texts = new Map<string, string>();
  for (const [name, { databaseFile }] of Object.entries({ ...site.mirrors, ...site.webhooks })) {
    const url = (await readText(given(databaseFile))).trim();
    if (!/^postgres(?:ql)?:\/\/\S+$/.test(url))
      throw siteError(`${given(databaseFile)} must contain only a PostgreSQL URL`, 'write e.g. postgres://finance:PASSWORD@db/books');
    texts.set(`${name}.database`, url);
  }
  for (const [name, { secretFile }] of Object.entries(site.webhooks)) {
    const path = secretFile === undefined ? await kept(`${name}.secret`, `${newSecret()}\n`) : given(secretFile);
    await readSecrets(path);
    texts.set(`${name}.secret`, await readText(path));
  }
  texts.set('tokens.txt', `${(await readTokenFile(await kept('tokens.txt', ''))).lines.join('\n')}\n`);
  return { credentials, texts };
}

/** Errors do not quote the file, because it holds secrets. */
async function readVariables(path: string): Promise<Record<string, string>> {
  const variables: Record<string, string> = {};
  for (const [at, line] of (await readText(path)).split(/\r\n|\r|\n/).entries()) {
    if (/^\s*(?:#|$)/.test(line)) continue;
    const [, name, ...values] =
      /^\s*(?:export\s+)?([A-Z][A-Z\d_]*)\s*=\s*(?:"([^"]*)"|'([^']*)'|([!#-&(-~]*))(?:\s+#.*|\s*)$/.exec(line) ?? [];
    if (name === undefined || name.startsWith('LEDGERLINE_'))
      throw siteError(`${path}:${at + 1}: expected a variable for the store`, 'write lines such as AWS_ACCESS_KEY_ID=VALUE');
    variables[name] = values.join('');
  }
  return variables;
}
