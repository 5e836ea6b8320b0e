// Reads and validates the file that GOOGLE_APPLICATION_CREDENTIALS names. It passes on only the fields that it knows,
// because others would make Google's library run a program or contact a metadata service. No error quotes the file.

import { createPrivateKey } from 'node:crypto';
import type { IdentityPoolClientOptions } from 'google-auth-library';
import { readTextFile } from '../../../disk/text-file.ts';
import { StoreError } from '../object-store.ts';
import { isPrivate } from '../route.ts';
import { type Document, documentOf, parseDocument, stringOf } from './google-http.ts';

export type KeyFile =
  | { readonly type: 'service_account'; readonly email: string; readonly key: string; readonly tokenUrl: string }
  | { readonly type: 'external_account'; readonly options: IdentityPoolClientOptions };

type Kind = 'static' | 'web-identity';

const VARIABLE = 'GOOGLE_APPLICATION_CREDENTIALS';
const TYPES = { static: 'service_account', 'web-identity': 'external_account' } as const;
const NEXT_STEPS = {
  static: `Set ${VARIABLE} to the path of a service account's JSON key, or set archive.credentials to instance or web-identity`,
  'web-identity': `Set ${VARIABLE} to the file from gcloud iam workload-identity-pools create-cred-config --credential-source-file`,
};

/** Rejects with `StoreError`. The path is not quoted, because the variable may contain the key itself by mistake. */
export async function readKeyText(path: string | undefined, kind: Kind): Promise<string> {
  const next = NEXT_STEPS[kind];
  if (!path) throw new StoreError('no Google credentials were found', { next });
  return readTextFile(path).catch(({ code, message }: NodeJS.ErrnoException) => {
    throw new StoreError(`cannot read the file that ${VARIABLE} names (${code ?? message})`, { next });
  });
}

/** Throws `StoreError`. */
export function parseKeyFile(text: string, kind: Kind): KeyFile {
  const file = parseDocument(text);
  if (file.type !== TYPES[kind]) {
    const fitting = Object.entries(TYPES).find(([, type]) => type === file.type)?.[0];
    if (fitting !== undefined) throw invalid(`has the type ${file.type}`, `Set archive.credentials to ${fitting}, or use another file`);
    throw invalid(`is not a JSON file of the type ${TYPES[kind]}`, NEXT_STEPS[kind]);
  }
  if ((file.universe_domain ?? 'googleapis.com') !== 'googleapis.com')
    throw invalid('has a universe_domain other than googleapis.com', 'Set archive.credentials to instance');
  return kind === 'static' ? serviceAccountOf(file) : externalAccountOf(file);
}

function serviceAccountOf(file: Document): KeyFile {
  const key = fieldOf(file, 'private_key', 'static');
  if (!isRsaKey(key)) throw invalid('has a private_key that is not an RSA key in PEM format', NEXT_STEPS.static);
  const tokenUrl = urlOf({ token_uri: 'https://oauth2.googleapis.com/token', ...file }, 'token_uri', 'static');
  return { type: 'service_account', email: fieldOf(file, 'client_email', 'static'), key, tokenUrl };
}

function externalAccountOf(file: Document): KeyFile {
  const kind = 'web-identity';
  const source = documentOf(file.credential_source);
  const other = ['executable', 'environment_id', 'url', 'certificate'].find((name) => source[name] !== undefined);
  if (other !== undefined) throw invalid(`has credential_source.${other}, but only a token in a file is supported`, NEXT_STEPS[kind]);
  const format = documentOf(source.format);
  const impersonation = 'service_account_impersonation_url';
  const lifetimeSeconds = documentOf(file.service_account_impersonation).token_lifetime_seconds;
  const options: IdentityPoolClientOptions = {
    audience: fieldOf(file, 'audience', kind),
    subject_token_type: fieldOf(file, 'subject_token_type', kind),
    token_url: urlOf({ token_url: 'https://sts.googleapis.com/v1/token', ...file }, 'token_url', kind),
    credential_source: {
      file: fieldOf(source, 'file', kind),
      format:
        format.type === 'json'
          ? { type: 'json', subject_token_field_name: fieldOf(format, 'subject_token_field_name', kind) }
          : { type: 'text' },
    },
    ...(file[impersonation] !== undefined && { [impersonation]: urlOf(file, impersonation, kind) }),
    ...(typeof lifetimeSeconds === 'number' && { service_account_impersonation: { token_lifetime_seconds: lifetimeSeconds } }),
  };
  return { type: 'external_account', options };
}

function isRsaKey(pem: string): boolean {
  try {
    return createPrivateKey(pem).asymmetricKeyType === 'rsa';
  } catch {
    return false;
  }
}

function fieldOf(document: Document, name: string, kind: Kind): string {
  const value = stringOf(document[name]);
  if (value === undefined) throw invalid(`lacks the field ${name}`, NEXT_STEPS[kind]);
  return value;
}

function urlOf(document: Document, name: string, kind: Kind): string {
  const url = URL.parse(fieldOf(document, name, kind));
  if (url === null || !isPrivate(url)) throw invalid(`has a ${name} that is not an HTTPS URL`, NEXT_STEPS[kind]);
  return url.href;
}

function invalid(problem: string, next: string): StoreError {
  return new StoreError(`the file that ${VARIABLE} names ${problem}`, { next });
}
