// The cases for every route of the gateway.
import assert from 'node:assert/strict';
import type { OperationKind } from '#protocol';
import type { HttpClient } from '../../support/http-client.ts';
import {
  all,
  type Case,
  denied,
  type Fields,
  FUTURE,
  filtered,
  free,
  LISTED_KINDS,
  ownOnly,
  publicNameOf,
  type Reply,
  textOf,
  writes,
} from './cases.ts';

/** `request` is a method and a path. A status other than 200 must be a problem, and FORBIDDEN must be a 403. */
export async function send(client: HttpClient, request: string, { key, body }: { key?: string; body?: Fields } = {}): Promise<Reply> {
  const [method = '', path = ''] = request.split(' ');
  const headers = { ...(key && { 'idempotency-key': key }), ...(body && { 'content-type': 'application/json' }) };
  const { status, json, bytes } = await client.send(method, path, { headers, ...(body && { body: textOf(body) }) });
  assert.equal(status === 403, json.code === 'FORBIDDEN', `${status} ${bytes}`);
  return { code: status === 200 ? 'OK' : String(json.code), text: bytes.toString() };
}

/** Reads the event stream until it has passed the offset `end`. */
async function eventsUpTo(client: HttpClient, end: number): Promise<Reply> {
  const { response, ended } = await client.open('/v1/log/events?assets=true');
  let text = '';
  response.on('data', (chunk: string) => {
    text += chunk;
    if (new RegExp(`^id: p1-\\w+-1-${end}-.*\\n(data: .*\\n)?\\n`, 'm').test(text)) response.destroy();
  });
  return { code: response.statusCode === 200 ? 'OK' : String(response.statusCode), text: await ended };
}

const PAST = `effectiveBefore=${FUTURE.toISOString()}`;

const post = (kind: OperationKind, path: string): Case<HttpClient> =>
  writes([kind], (client, { key, fields }) => send(client, `POST ${path}`, { key, body: fields }));
/** `TARGET` in a path stands for the name of a tenant. */
const ownGet = (...paths: string[]): Case<HttpClient> =>
  all(...paths.map((path) => ownOnly<HttpClient>((client, target) => send(client, `GET ${path.replace('TARGET', target)}`))));
const filteredGet = (...paths: string[]): Case<HttpClient> =>
  all(...paths.map((path) => filtered<HttpClient>((client) => send(client, `GET ${path}`))));
const deniedGet = (path: string): Case<HttpClient> => denied((client) => send(client, `GET ${path}`));
const freeGet = (path: string): Case<HttpClient> => free((client) => send(client, `GET ${path}`));
const transaction = (client: HttpClient, key: string, fields: Fields) =>
  send(client, 'POST /v1/transactions', { key, body: { type: 'order.v1', ...fields } });

/** Keyed by the method and the path in /openapi.json. */
export const ROUTE_CASES: Readonly<Record<string, Case<HttpClient>>> = {
  'POST /v1/accounts': writes(['open'], (client, { fields }) => send(client, 'POST /v1/accounts', { body: fields }), { hasKey: false }),
  'PATCH /v1/accounts/{id}': writes(['update'], (client, { key, fields: { id, ...body } }) =>
    send(client, `PATCH /v1/accounts/${id}`, { key, body }),
  ),
  'POST /v1/transfers': post('leg', '/v1/transfers'),
  'POST /v1/transfer-batches': writes(['leg'], async (client, { key, fields }) => {
    const { code, text } = await send(client, 'POST /v1/transfer-batches', { body: { transfers: [{ key, ...fields }] } });
    return { code: JSON.parse(text).results?.[0].error?.code ?? code, text };
  }),
  'POST /v1/holds': post('hold', '/v1/holds'),
  'POST /v1/adjustments': post('adjust', '/v1/adjustments'),
  'POST /v1/captures': post('capture', '/v1/captures'),
  'POST /v1/releases': post('release', '/v1/releases'),
  'POST /v1/reversals': post('reverse', '/v1/reversals'),
  'POST /v1/period-closes': post('closePeriod', '/v1/period-closes'),
  'POST /v1/transactions': all(
    writes(LISTED_KINDS, (client, { kind, key, fields }) => transaction(client, key, { operations: [{ [publicNameOf(kind)]: fields }] })),
    denied((client, self) => transaction(client, `${self}/unused`, { data: 'x' })),
    denied((client, self) =>
      transaction(client, `${self}/unused`, {
        operations: [{ require: { account: `${self}:alice` } }],
        deltas: [{ put: 'k', value: 'v' }],
      }),
    ),
  ),
  'PUT /v1/grants/{name}': writes(['grant'], (client, { key, fields: { name, ...body } }) =>
    send(client, `PUT /v1/grants/${name}`, { key, body }),
  ),
  'DELETE /v1/grants/{name}': writes(['revoke'], (client, { key, fields }) => send(client, `DELETE /v1/grants/${fields.name}`, { key })),
  'GET /v1/grants': deniedGet('/v1/grants'),
  'POST /v1/keys/{key}/resolve': ownOnly((client, target) => send(client, `POST /v1/keys/${target}%2Fhttp-void/resolve`), /void/),
  'GET /v1/keys/{key}': ownOnly((client, target) => send(client, `GET /v1/keys/${target}%2Fpaid`), /committed/),
  'GET /v1/accounts': filteredGet('/v1/accounts', `/v1/accounts?${PAST}`),
  'GET /v1/accounts/{id}': ownGet('/v1/accounts/TARGET:alice', '/v1/accounts/-?id=TARGET:alice', `/v1/accounts/TARGET:alice?${PAST}`),
  'GET /v1/accounts/{id}/holds': ownGet('/v1/accounts/TARGET:alice/holds'),
  'GET /v1/accounts/{id}/statement': all(
    ownGet('/v1/accounts/TARGET:alice/statement', '/v1/accounts/TARGET:alice/statement?by=effectiveAt'),
    ownOnly((client, target) => send(client, `GET /v1/accounts/${target}:alice/statement?format=csv`), /\/paid/),
    ownOnly((client, target) => send(client, `GET /v1/accounts/${target}:alice/statement?format=xlsx`), /^PK/),
  ),
  'GET /v1/holds/{id}': ownGet('/v1/holds/TARGET%2Fhold'),
  'GET /v1/totals': filteredGet('/v1/totals', `/v1/totals?${PAST}`),
  'GET /v1/movements': filteredGet('/v1/movements?since=2020-01-01T00:00:00Z&until=2100-01-01T00:00:00Z'),
  'GET /v1/account-tree': filteredGet('/v1/account-tree', `/v1/account-tree?${PAST}`),
  'GET /v1/account-transactions/{key}': ownGet('/v1/account-transactions/TARGET%2Fpaid'),
  'GET /v1/account-transactions': all(
    filteredGet('/v1/account-transactions?declined=true', '/v1/account-transactions?tag=order:17'),
    ownGet('/v1/account-transactions?hold=TARGET%2Fhold'),
  ),
  'GET /v1/transactions/{offset}': deniedGet('/v1/transactions/4'),
  async 'GET /v1/receipts/{place}'(scene) {
    await deniedGet(`/v1/receipts/${(await scene.admin.get(4))?.place}`)(scene);
  },
  'GET /v1/state': deniedGet('/v1/state'),
  'GET /v1/state/{key}': deniedGet('/v1/state/k'),
  'GET /v1/log': all(
    filteredGet('/v1/log?limit=1000&declined=true&assets=true', '/v1/log?tag=order:17', '/v1/log?accountPrefix=red:&accountPrefix=blue:'),
    ownGet('/v1/log?account=TARGET:alice'),
  ),
  async 'GET /v1/log/events'(scene) {
    const end = await scene.admin.committedOffset();
    await filtered<HttpClient>((client) => eventsUpTo(client, end))(scene);
    await deniedGet(`/v1/log/events?account=${scene.other.name}:alice`)(scene);
  },
  'GET /v1/activity': deniedGet('/v1/activity'),
  'GET /v1/status': freeGet('/v1/status'),
  'GET /v1/caller': freeGet('/v1/caller'),
};

/** The routes that /openapi.json does not list. */
export const OTHER_ROUTE_CASES: Readonly<Record<string, Case<HttpClient>>> = {
  'GET /metrics': deniedGet('/metrics'),
  ...Object.fromEntries(
    ['/openapi.json', '/livez', '/readyz', '/', '/console.js', '/console.css'].map((path) => [`GET ${path}`, freeGet(path)]),
  ),
};
