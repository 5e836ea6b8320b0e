// A real OpenID provider on loopback, whose keys a test can rotate and whose service it can interrupt.
import assert from 'node:assert/strict';
import { createPrivateKey, generateKeyPairSync, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { SignJWT } from 'jose';
import Provider from 'oidc-provider';
import type { CleanupScope } from './processes.ts';

/** Its id is the audience of the ID tokens. */
export const CLIENT = { id: 'console', secret: 'secret-of-the-test-client' };
const HOUR_SECONDS = 3_600;
const LOGIN_PAGE = '<!doctype html><title>Sign in</title><form method="post"><input name="login"><button>Sign in</button></form>';

type Claims = Readonly<Record<string, unknown>>;

export interface IssuerOptions {
  /** The claims of each subject. */
  readonly accounts?: Readonly<Record<string, Claims>>;
  readonly redirectUris?: readonly string[];
  /** The lifetime of an ID token. */
  readonly tokenSeconds?: number;
  /** Default: RS256, whose keys take far longer to generate. */
  readonly algorithm?: 'RS256' | 'ES256';
}

export async function startIssuer(scope: CleanupScope, options: IssuerOptions = {}): Promise<TestIssuer> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  scope.after(async () => server.close().closeAllConnections());
  const issuer = new TestIssuer(`http://127.0.0.1:${(server.address() as AddressInfo).port}`, options);
  server.on('request', (request, response) => issuer.handle(request, response).catch((error) => response.writeHead(500).end(`${error}`)));
  return issuer;
}

export class TestIssuer {
  readonly url: string;
  /** While it is set, every connection is reset. */
  isDown = false;
  keyFetches = 0;
  /** Runs after the token endpoint has decided, and before it responds. */
  onTokenResponse: ((status: number) => unknown) | undefined;
  readonly #options: IssuerOptions;
  /** The first one signs. */
  #keys: [SigningKey, ...SigningKey[]];
  #provider: Provider;

  constructor(url: string, options: IssuerOptions) {
    this.url = url;
    this.#options = options;
    this.#keys = [newKey(options)];
    this.#provider = this.#newProvider();
  }

  /** Signs with a new key from now on. */
  rotate({ keepsOld, reusesId }: { readonly keepsOld: boolean; readonly reusesId?: boolean }): void {
    const key = newKey(this.#options);
    if (reusesId) key.kid = this.#keys[0].kid;
    this.#keys = [key, ...(keepsOld ? this.#keys : [])];
    this.#provider = this.#newProvider();
  }

  /** An ID token that the provider issues. */
  async token(
    sub: string,
    { expiresInSeconds, claims }: { readonly expiresInSeconds?: number; readonly claims?: Claims } = {},
  ): Promise<string> {
    const client = (await this.#provider.Client.find(CLIENT.id)) ?? assert.fail('the client is not registered');
    const token = new this.#provider.IdToken({ sub }, { client });
    for (const [name, value] of Object.entries({ ...this.#claimsOf(sub), jti: randomUUID(), ...claims })) token.set(name, value);
    return token.issue({ use: 'idtoken', expiresAt: nowSeconds() + (expiresInSeconds ?? this.#options.tokenSeconds ?? HOUR_SECONDS) });
  }

  /** A token that the provider would not issue, signed with its current key. */
  sign(claims: Claims, header: Claims = {}): Promise<string> {
    const [{ kid, alg, privateKey }] = this.#keys;
    const payload = { iss: this.url, aud: CLIENT.id, exp: nowSeconds() + HOUR_SECONDS, ...claims };
    return new SignJWT(payload).setProtectedHeader({ alg, kid, ...header }).sign(privateKey);
  }

  async handle(request: IncomingMessage, response: ServerResponse): Promise<unknown> {
    if (this.isDown) return request.socket.destroy();
    if (request.url === '/jwks') this.keyFetches++;
    if (!request.url?.startsWith('/interaction/')) return this.#provider.callback()(request, response);
    if (request.method === 'GET') return response.writeHead(200, { 'content-type': 'text/html' }).end(LOGIN_PAGE);
    const accountId = new URLSearchParams(await text(request)).get('login') ?? '';
    const grant = new this.#provider.Grant({ accountId, clientId: CLIENT.id });
    grant.addOIDCScope('openid email profile groups');
    return this.#provider.interactionFinished(request, response, { login: { accountId }, consent: { grantId: await grant.save() } });
  }

  #claimsOf(sub: string) {
    return { sub, email_verified: true, ...this.#options.accounts?.[sub] };
  }

  #newProvider(): Provider {
    const { accounts = {}, redirectUris = [`${this.url}/callback`], tokenSeconds = HOUR_SECONDS } = this.#options;
    const client = { client_id: CLIENT.id, client_secret: CLIENT.secret, redirect_uris: [...redirectUris] };
    const provider = new Provider(this.url, {
      clients: [{ ...client, grant_types: ['authorization_code', 'refresh_token'], id_token_signed_response_alg: this.#keys[0].alg }],
      jwks: { keys: this.#keys.map(({ kid, privateKey }) => ({ ...privateKey.export({ format: 'jwk' }), kid })) },
      claims: { openid: ['sub', 'email_verified', ...Object.values(accounts).flatMap(Object.keys)], email: [], profile: [], groups: [] },
      conformIdTokenClaims: false,
      cookies: { keys: [CLIENT.secret] },
      features: { devInteractions: { enabled: false } },
      findAccount: (_, accountId) => ({ accountId, claims: () => this.#claimsOf(accountId) }),
      issueRefreshToken: () => true,
      // Reusing a refresh token revokes the whole grant.
      rotateRefreshToken: true,
      ttl: {
        IdToken: () => this.#options.tokenSeconds ?? HOUR_SECONDS,
        RefreshToken: HOUR_SECONDS,
        AccessToken: tokenSeconds,
        Grant: HOUR_SECONDS,
        Interaction: HOUR_SECONDS,
        Session: HOUR_SECONDS,
      },
    });
    provider.use(async (context, next) => {
      await next();
      if (context.path === '/token') await this.onTokenResponse?.(context.status);
    });
    return provider;
  }
}

type SigningKey = ReturnType<typeof newKey>;

function newKey({ algorithm: alg = 'RS256' }: IssuerOptions) {
  const pair = alg === 'RS256' ? generateKeyPairSync('rsa', { modulusLength: 2048 }) : generateKeyPairSync('ec', { namedCurve: 'P-256' });
  // Node.js can deadlock if it exports a generated key as a JWK during garbage collection. A copy is not affected.
  return { alg, kid: randomUUID(), privateKey: createPrivateKey(pair.privateKey.export({ type: 'pkcs8', format: 'pem' })) };
}

function nowSeconds(): number {
  return Math.floor(Date.now() / 1000);
}
