// Reads and checks the issuers file, which docs/operating/sign-in.md specifies.

import { dirname } from 'node:path';
import { decodeJwt } from 'jose';
import { parseDocument } from 'yaml';
import * as z from 'zod';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import { readTextFile } from '../../log/disk/text-file.ts';
import { CALLER_ROLES } from '../../rpc/roles.ts';
import { CommandError } from '../shared/exit.ts';
import { pathOf } from '../shared/paths.ts';
import { type Claims, type IssuerRules, isMapping, matches, nameFault, namesClient } from './issuer-rules.ts';
import { isSecureUrl, type KeySource } from './key-fetch.ts';

/** It has no colon, so the names of two issuers cannot be equal. */
const LABEL = /^[A-Za-z0-9][\w.-]{0,31}$/;
/** Also stops a YAML alias that contains itself. */
const CLAIM_DEPTH_MAX = 8;
const URL_RULE = 'an https:// URL without a user or password (http:// only on loopback)';

export interface IssuerSettings extends IssuerRules {
  readonly issuer: string;
  readonly keys: KeySource;
}

function section<Shape extends z.ZodRawShape>(shape: Shape) {
  const expected = `expected the keys ${Object.keys(shape).join(', ')}`;
  return z.strictObject(shape, {
    error: (issue) => (issue.code === 'unrecognized_keys' ? `unknown key ${issue.keys.join(', ')}; ${expected}` : expected),
  });
}

const Text = z
  .string({ error: ({ input }) => (input === null ? 'has no value' : 'expected a string; put a number or a boolean in quotes') })
  .regex(/^\S(?:.*\S)?$/, 'must be one line that is not empty, and has no spaces at its ends');
const Rule = section({
  claims: z.custom<Claims>(isMapping, 'expected claims, such as { groups: support }'),
  role: z.enum(CALLER_ROLES, `expected one of ${CALLER_ROLES.join(', ')}`),
  name: Text.optional(),
});
const Entry = section({
  issuer: Text.optional(),
  audiences: z.array(Text, 'expected a list, such as [console]'),
  refuseBoundTokens: z.boolean('expected true or false').default(false),
  keys: section({ url: Text, file: Text, caFile: Text, tokenFile: Text }).partial().default({}),
  rules: z.array(Rule, 'expected a list of rules'),
});
type IssuerEntry = z.infer<typeof Entry> & { readonly label: string };

/** Throws a `CommandError`. */
export async function readIssuersText(file: string): Promise<string> {
  try {
    return await readTextFile(file);
  } catch (cause) {
    throw issuersError(file, `cannot be read: ${messageOf(cause)}`);
  }
}

/** Checks everything that needs no other file. Throws a `CommandError`. */
export function parseIssuers(text: string, file: string): IssuerEntry[] {
  return Object.entries(parseMapping(text, file)).map(([label, value]) => {
    if (!LABEL.test(label))
      throw issuersError(file, `the label '${label.slice(0, 40)}' must have 1 to 32 letters, digits, or any of . _ -`);
    if (label in Entry.shape && !isMapping(value)) throw issuersError(file, `${label}: indent this key under a label, such as staff:`);
    const { data, error } = Entry.safeParse(value);
    if (error !== undefined)
      throw issuersError(file, error.issues.map(({ path, message }) => `${[label, ...path].join('.')}: ${message}`).join('; '));
    const entry = { ...data, label };
    const fault = sourceFault(entry) ?? rulesFault(entry);
    if (fault !== undefined) throw issuersError(file, `${label}.${fault}`);
    return entry;
  });
}

/** Also resolves the paths and the default of `issuer`. Throws a `CommandError`. */
export async function loadIssuers(text: string, file: string): Promise<IssuerSettings[]> {
  const loaded: IssuerSettings[] = [];
  for (const entry of parseIssuers(text, file)) {
    const keys = { ...entry.keys };
    let { issuer } = entry;
    for (const name of ['file', 'caFile', 'tokenFile'] as const) {
      if (keys[name] === undefined) continue;
      try {
        keys[name] = pathOf(keys[name], dirname(file));
        const content = await readTextFile(keys[name]);
        if (name === 'tokenFile') issuer ??= decodeJwt(content.trim()).iss;
      } catch (cause) {
        throw issuersError(file, `${entry.label}.keys.${name}: ${messageOf(cause)}`);
      }
    }
    if (typeof issuer !== 'string') throw issuersError(file, `${entry.label}.issuer: is required, because keys.tokenFile names none`);
    const earlier = loaded.find((other) => other.issuer === issuer);
    if (earlier !== undefined) throw issuersError(file, `${entry.label}.issuer: ${earlier.label} has the same issuer; merge their rules`);
    loaded.push({ ...entry, issuer, keys });
  }
  return loaded;
}

function parseMapping(text: string, file: string): Claims {
  const pasted = text.split('\n').findIndex((line) => /^[^#"']*\u00a0/.test(line));
  if (pasted >= 0) throw issuersError(file, `line ${pasted + 1} has a non-breaking space; replace it with a space`);
  let value: unknown;
  try {
    const document = parseDocument(text.replace(/\r\n?/g, '\n'), { stringKeys: true });
    // The parser only warns of an unknown tag, and would read `!not support` as `support`.
    const [fault] = [...document.errors, ...document.warnings];
    if (fault !== undefined) throw fault;
    value = document.toJS();
  } catch (cause) {
    // The further lines of the message quote the file.
    throw issuersError(file, `not YAML or JSON: ${messageOf(cause).replace(/:?\n.*/s, '')}`);
  }
  if (isMapping(value)) return value;
  throw issuersError(file, 'expected a label for each issuer, such as staff:, or {} for none');
}

function sourceFault({ issuer, keys }: IssuerEntry): string | undefined {
  if (issuer === undefined && (keys.url === undefined || keys.tokenFile === undefined))
    return 'issuer: is required, unless keys has url and tokenFile';
  if (issuer?.includes('/.well-known/')) return 'issuer: must equal the iss claim; remove /.well-known/ and what follows';
  if (keys.file !== undefined) return Object.keys(keys).length > 1 ? 'keys: file excludes url, caFile and tokenFile' : undefined;
  if (isSecureUrl(keys.url ?? issuer)) return undefined;
  return keys.url === undefined ? `issuer: discovery needs ${URL_RULE}` : `keys.url: expected ${URL_RULE}`;
}

function rulesFault({ label, audiences, rules }: IssuerEntry): string | undefined {
  if (audiences.length === 0 && !rules.every(namesClient))
    return 'audiences: needs at least one audience, unless every rule names a client_id';
  for (const [at, { claims, name }] of rules.entries()) {
    const fault = claimsFault(claims, [`rules.${at}.claims`]);
    if (fault !== undefined) return fault;
    const first = rules.findIndex((rule) => matches(rule.claims, claims));
    if (first < at) return `rules.${at}: is unreachable, because rules.${first} matches all its tokens; put the narrower rule first`;
    if (name?.startsWith(`${label}:`)) return `rules.${at}.name: remove '${label}:', which the gateway adds`;
    const known = name ?? claims.sub;
    const why = typeof known === 'string' ? nameFault(`${label}:${known}`) : undefined;
    if (why !== undefined) return `rules.${at}: the caller's name ${why}; give the rule a short \`name\``;
  }
  return undefined;
}

function claimsFault(value: unknown, path: readonly string[]): string | undefined {
  const at = path.join('.');
  if (/^(?:realm|resource)_access\./.test(path[1] ?? '')) return `${at}: write a nested claim as realm_access: { roles: VALUE }`;
  if (typeof value === 'boolean' || Text.safeParse(value).success) return undefined;
  if (typeof value === 'number') return `${at}: put the number in quotes, because YAML can change its digits`;
  if (Array.isArray(value)) return `${at}: expected one value; write a rule for each alternative`;
  if (!isMapping(value) || path.length > CLAIM_DEPTH_MAX) return `${at}: expected a boolean, or a string without spaces at its ends`;
  if (Object.keys(value).length === 0) return `${at}: needs at least one claim, or it would admit everyone`;
  for (const [name, inner] of Object.entries(value)) {
    const fault = claimsFault(inner, [...path, name]);
    if (fault !== undefined) return fault;
  }
  return undefined;
}

function issuersError(file: string, fault: string): CommandError {
  return new CommandError(`${file}: ${fault}`, { code: 'ISSUERS', hint: 'correct the file: docs/operating/sign-in.md explains every key' });
}
