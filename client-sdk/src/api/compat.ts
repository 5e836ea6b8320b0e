// Derives the denial of a FORBIDDEN refusal from its message, for nodes up to version 0.3.0, which send no such field.
import type { Denial } from '../../protocol/types/common.ts';

/** The first match applies. */
const PHRASES: readonly (readonly [RegExp, Denial])[] = [
  [/the certificate of the proxy '/, 'scoped-proxy'],
  [/the scoped caller '|has the role scoped|has O=ledgerline-scoped/, 'scope'],
  [/the certificate of the caller '.*', or its CA, was revoked/, 'caller-certificate'],
  [/through this proxy, because/, 'proxy'],
  [/the certificate of '.*' (?:has O=|has the role )/, 'role'],
  [/the certificate of '|requires a client certificate/, 'certificate'],
  [/the metadata /, 'metadata'],
];

/** Ignores text in double quotes, such as an account id, which the caller chooses. */
export function denialInMessage(message: string): Denial {
  const text = message.replace(/"(?:[^"\\]|\\.)*"/g, '');
  return PHRASES.find(([phrase]) => phrase.test(text))?.[1] ?? 'role';
}
