// Obtains the key set of an issuer from its configured source. No part of a caller's token selects a URL.

import http, { type IncomingMessage } from 'node:http';
import https from 'node:https';
import { isLoopbackHostname } from '../../consensus/vocabulary/loopback.ts';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import { readTextFile } from '../../log/disk/text-file.ts';
import { quoted } from './authentication-errors.ts';
import { type Claims, isMapping } from './issuer-rules.ts';

/** Key sets with certificate chains have tens of kilobytes. */
const DOCUMENT_BYTES_MAX = 1024 * 1024;
/** The members of a JSON Web Key that decide which signatures it verifies. */
const KEY_MEMBERS = ['kid', 'kty', 'alg', 'use', 'key_ops', 'crv', 'n', 'e', 'x', 'y'];

export type KeySource = { readonly [Name in 'url' | 'file' | 'caFile' | 'tokenFile']?: string | undefined };

export function isSecureUrl(text: unknown): text is string {
  if (typeof text !== 'string' || !URL.canParse(text)) return false;
  const { protocol, hostname, username, password } = new URL(text);
  return username + password === '' && (protocol === 'https:' || (protocol === 'http:' && isLoopbackHostname(hostname)));
}

/** Returns the JSON Web Keys. Rejects with a message for the operator. */
export async function fetchKeys(issuer: string, source: KeySource, signal: AbortSignal): Promise<Claims[]> {
  const get = (url: string): Promise<Claims> => {
    const isConfigured = new URL(url).origin === new URL(source.url ?? issuer).origin;
    return getJson(new URL(url), isConfigured ? source : { caFile: source.caFile }, signal).catch((cause: unknown) => {
      // The error for a host with several addresses has a code, but no message.
      throw new Error(`${url}: ${signal.aborted ? 'timed out' : messageOf(cause) || Object(cause).code}`, { cause });
    });
  };
  const { keys } =
    source.file === undefined ? await get(source.url ?? (await discover(issuer, get))) : parseJson(await textOf(source.file));
  if (!Array.isArray(keys) || !keys.every(isMapping)) throw new Error('expected a JSON Web Key Set, which has a list named `keys`');
  if (keys.some(({ d }) => isSet(d))) throw new Error('the key set contains a private key: publish only public keys');
  return keys.map(verificationKey);
}

/** Keeps the members that verification needs, in a fixed order. */
function verificationKey(jwk: Claims): Claims {
  const key = Object.fromEntries(KEY_MEMBERS.filter((name) => isSet(jwk[name])).map((name) => [name, jwk[name]]));
  // An issuer may list the operations of the whole key pair, but Web Crypto refuses `sign` for a public key.
  return Array.isArray(key.key_ops) && key.key_ops.includes('verify') ? { ...key, key_ops: ['verify'] } : key;
}

/** Some serializers write an absent member as `null`, `""` or `[]`. */
function isSet(member: unknown): boolean {
  return Array.isArray(member) ? member.length > 0 : (member ?? '') !== '';
}

async function discover(issuer: string, get: (url: string) => Promise<Claims>): Promise<string> {
  const { issuer: declared, jwks_uri: url } = await get(`${issuer.replace(/\/$/, '')}/.well-known/openid-configuration`);
  if (declared !== issuer) throw new Error(`discovery reports the issuer ${quoted(declared)}, not '${issuer}': they must be identical`);
  if (isSecureUrl(url) && ['https:', new URL(issuer).protocol].includes(new URL(url).protocol)) return url;
  throw new Error(`discovery reports the jwks_uri ${quoted(url)}, which is not an HTTPS URL`);
}

async function getJson(url: URL, { caFile, tokenFile }: KeySource, signal: AbortSignal): Promise<Claims> {
  const headers = {
    accept: 'application/json, application/jwk-set+json',
    'user-agent': 'ledgerline-gateway',
    ...(tokenFile === undefined ? {} : { authorization: `Bearer ${await textOf(tokenFile)}` }),
  };
  const options = { headers, signal, agent: false, ca: caFile && (await readTextFile(caFile)) };
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    const request = (url.protocol === 'https:' ? https : http).get(url, options, resolve);
    request.on('error', reject).on('close', () => reject(new Error('the connection closed without a response')));
  });
  if (response.statusCode !== 200) {
    response.destroy();
    const advice = response.headers.location === undefined ? '' : '; redirects are not followed, so set keys.url to the final URL';
    throw new Error(`status ${response.statusCode}${advice}`);
  }
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of response) {
    bytes += chunk.length;
    if (bytes > DOCUMENT_BYTES_MAX) throw new Error(`the response has more than ${DOCUMENT_BYTES_MAX} bytes`);
    chunks.push(chunk);
  }
  return parseJson(Buffer.concat(chunks).toString());
}

async function textOf(file: string): Promise<string> {
  return (await readTextFile(file)).trim();
}

function parseJson(text: string): Claims {
  try {
    return Object(JSON.parse(text));
  } catch {
    // The parser's message quotes the text, which may be a secret.
    throw new Error('the document is not JSON');
  }
}
