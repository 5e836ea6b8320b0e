// Issues what `nsc` would for a NATS server in operator mode: an operator, its accounts, and a user's .creds file.
import { credsAuthenticator, nkeys } from '@nats-io/transport-node';
import type { NatsOptions } from './nats.ts';

type KeyPair = ReturnType<typeof nkeys.createUser>;

const UNLIMITED = { subs: -1, data: -1, payload: -1 };

export function natsOperator(): Required<Pick<NatsOptions, 'authentication'>> & { readonly creds: string } {
  const [operator, system, account, user] = [nkeys.createOperator(), nkeys.createAccount(), nkeys.createAccount(), nkeys.createUser()];
  const accountEntry = (keys: KeyPair, storage: object) => {
    const claims = { type: 'account', limits: { ...UNLIMITED, conn: -1, imports: -1, exports: -1, wildcards: true, ...storage } };
    return `${keys.getPublicKey()}: "${jwt({ issuer: operator, subject: keys, claims })}"`;
  };
  const configuration = `
    operator: "${jwt({ issuer: operator, subject: operator, claims: { type: 'operator' } })}"
    system_account: ${system.getPublicKey()}
    resolver: MEMORY
    resolver_preload { ${accountEntry(system, {})}, ${accountEntry(account, { disk_storage: -1, streams: -1, consumer: -1 })} }`;
  const section = (title: string, text: string) => `-----BEGIN ${title}-----\n${text}\n------END ${title}------\n`;
  const creds = [
    section('NATS USER JWT', jwt({ issuer: account, subject: user, claims: { type: 'user', ...UNLIMITED } })),
    section('USER NKEY SEED', Buffer.from(user.getSeed()).toString()),
  ].join('\n');
  return { authentication: { configuration, reader: { authenticator: credsAuthenticator(Buffer.from(creds)) } }, creds };
}

function jwt({ issuer, subject, claims }: { readonly issuer: KeyPair; readonly subject: KeyPair; readonly claims: object }): string {
  const header = { typ: 'JWT', alg: 'ed25519-nkey' };
  const payload = {
    iat: Math.floor(Date.now() / 1000),
    iss: issuer.getPublicKey(),
    sub: subject.getPublicKey(),
    nats: { ...claims, version: 2 },
  };
  const signed = [header, payload].map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.');
  return `${signed}.${Buffer.from(issuer.sign(Buffer.from(signed))).toString('base64url')}`;
}
