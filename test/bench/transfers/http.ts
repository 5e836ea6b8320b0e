// Ledgerline behind a `ledgerline gateway` process in the transfer benchmark: one request for each payment or list.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ensureGatewayCertificate } from '../../../cmd/testkit/dev-tls.ts';
import { startGateway } from '../../support/gateway.ts';
import { type CleanupScope, MAIN, temporaryDirectory } from '../../support/processes.ts';
import { HttpsClient, type Response } from './https-client.ts';
import { idOf } from './ledgerline.ts';
import type { Answer, Leg, PaymentSystem } from './workloads.ts';

/** About as many payments are in flight as in the SDK's rows with 1,024 calls. */
export const HTTP_BATCHES = { inFlight: 10, listLength: 100 };
/** Higher than any rate of the benchmark, so that the rate limiter runs but rejects nothing. */
const REQUESTS_PER_SECOND_MAX = 1_000_000;

/** Receipts are searched instead of parsed, because the client of PostgreSQL also reads only the outcome. */
const DUPLICATE = '"duplicate":true';

const VARIANTS = {
  http: { name: 'Ledgerline HTTP', credential: 'a bearer token' },
  jwt: { name: 'Ledgerline HTTP, JWT', credential: 'an RS256 JWT with ten groups' },
  audited: { name: 'Ledgerline HTTP, audited JWT', credential: 'an RS256 JWT with ten groups, an audit record of each write' },
};
export type HttpVariant = keyof typeof VARIANTS;

/** The bearer token of a writer, and the flags of a gateway that accepts it. */
async function credentialsFor(scope: CleanupScope, variant: HttpVariant): Promise<{ token: string; flags: string[] }> {
  const file = join(await temporaryDirectory(scope), 'credentials');
  if (variant === 'http') {
    const create = ['gateway', 'token', 'create', 'bench', '--role', 'writer', '--tokens', file];
    return {
      token: execFileSync(process.execPath, [MAIN, ...create], { encoding: 'utf8', stdio: 'pipe' }).trim(),
      flags: ['--tokens', file],
    };
  }
  // The provider prints warnings when it is loaded.
  const { CLIENT, startIssuer } = await import('../../support/issuer.ts');
  const issuer = await startIssuer(scope);
  const groups = Array.from({ length: 10 }, () => randomUUID());
  const rules = [{ claims: { groups: groups.at(-1) }, role: 'writer', name: 'bench' }];
  await writeFile(file, JSON.stringify({ id: { issuer: issuer.url, audiences: [CLIENT.id], rules } }));
  const audit = variant === 'audited' ? ['--audit-file', `${file}.log`] : [];
  return { token: await issuer.token(randomUUID(), { claims: { groups } }), flags: ['--issuers', file, ...audit] };
}

/** Pays between the accounts of `direct`, which is a client of the cluster at `url` and also verifies the result. */
export async function withGateway(
  scope: CleanupScope,
  { url, directory }: { readonly url: string; readonly directory: string },
  direct: PaymentSystem,
  variant: HttpVariant = 'http',
): Promise<PaymentSystem> {
  const { hasPaid } = direct;
  assert(hasPaid !== undefined, `${direct.name} must resolve failed calls`);
  const { token, flags } = await credentialsFor(scope, variant);
  const { ca, certificate, key } = await ensureGatewayCertificate(directory);
  const tls = ['tls', 'https'].flatMap((use) => [`--${use}-certificate`, certificate, `--${use}-key`, key]);
  const args = [...flags, ...tls, '--tls-ca', ca, '--max-rate', `${REQUESTS_PER_SECOND_MAX}`];
  const gateway = await startGateway(scope, url, { args, env: { NODE_OPTIONS: process.env.NODE_OPTIONS ?? '' } });
  const client = new HttpsClient(gateway.http, { ca: await readFile(ca), token });
  return {
    name: VARIANTS[variant].name,
    description: `the same cluster behind one gateway; ${VARIANTS[variant].credential}, and keep-alive connections with TLS`,
    pids: [...direct.pids, gateway.process.pid as number],
    pay: (name, legs) => client.post('/v1/transfers', bodyOf(legs), `${variant}-${name}`).then(answerOf),
    async payMany(payments, { receipts }) {
      const response = await client.post('/v1/transfer-batches', {
        transfers: payments.map(({ key, legs }) => bodyOf(legs, `${variant}-${key}`)),
        // The gateway of an earlier build rejects the field.
        receipts: receipts ? undefined : false,
      });
      return response.status === 200 ? response.text.split('{"ok":').slice(1).map(answerOfResult) : payments.map(() => answerOf(response));
    },
    hasPaid: (name) => hasPaid(`${variant}-${name}`),
    balances: () => direct.balances(),
  };
}

function bodyOf(legs: readonly Leg[], key?: string): object {
  if (legs.length > 1) return { key, legs: legs.map((leg) => bodyOf([leg])) };
  const leg = legs[0] as Leg;
  return { key, from: idOf(leg[0]), to: idOf(leg[1]), amount: `${leg[2]}` };
}

/** `text` is one result of a batch, from the value of `ok` on. */
function answerOfResult(text: string): Answer {
  return answerOf({ status: text.startsWith('true') ? 200 : Number(/"status":(\d+)/.exec(text)?.[1]), text });
}

/** Throws if the gateway rejects the request itself, which is a mistake of the benchmark. */
function answerOf({ status, text }: Response): Answer {
  if (status === 429 || status >= 500) return 'failed';
  if (status !== 200 && status !== 422) throw new Error(`the gateway returned ${status}: ${text}`);
  if (text.includes(DUPLICATE)) return 'repeat';
  return status === 200 ? 'paid' : 'declined';
}
