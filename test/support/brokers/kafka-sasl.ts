// The server's side of SASL PLAIN (RFC 4616) and SCRAM (RFC 5802), for one user.
import { createHash, createHmac, pbkdf2Sync, randomBytes } from 'node:crypto';
import { USERNAME } from './broker.ts';

export const MECHANISMS = ['SCRAM-SHA-512', 'SCRAM-SHA-256', 'PLAIN'];
/** The fewest that Kafka allows. */
const ITERATIONS = 4096;

export type SaslStep = { readonly outcome: 'refused' } | { readonly outcome: 'continued' | 'accepted'; readonly reply: string };

/** Returns the function that answers each message of one client. */
export function saslExchange(mechanism: string, user: { readonly password: string }): (message: string) => SaslStep {
  if (mechanism === 'PLAIN')
    return (message) => (message.endsWith(`\0${USERNAME}\0${user.password}`) ? { outcome: 'accepted', reply: '' } : { outcome: 'refused' });
  const hash = mechanism === 'SCRAM-SHA-256' ? 'sha256' : 'sha512';
  const hmac = (key: Buffer, text: string) => createHmac(hash, key).update(text).digest();
  const salt = randomBytes(16);
  const salted = pbkdf2Sync(user.password, salt, ITERATIONS, hash === 'sha256' ? 32 : 64, hash);
  let firstMessages: string | undefined;
  return (message) => {
    if (firstMessages === undefined) {
      const [, bare, name, nonce] = /^n,,(n=([^,]*),r=([^,]*).*)$/.exec(message) ?? [];
      if (name !== USERNAME) return { outcome: 'refused' };
      const reply = `r=${nonce}${randomBytes(12).toString('hex')},s=${salt.toString('base64')},i=${ITERATIONS}`;
      firstMessages = `${bare},${reply}`;
      return { outcome: 'continued', reply };
    }
    const [withoutProof, proof] = message.split(',p=');
    const transcript = `${firstMessages},${withoutProof}`;
    const clientKey = hmac(salted, 'Client Key');
    const signature = hmac(createHash(hash).update(clientKey).digest(), transcript);
    const expected = Buffer.from(clientKey.map((byte, at) => byte ^ signature.readUInt8(at)));
    if (proof !== expected.toString('base64')) return { outcome: 'refused' };
    return { outcome: 'accepted', reply: `v=${hmac(hmac(salted, 'Server Key'), transcript).toString('base64')}` };
  };
}
