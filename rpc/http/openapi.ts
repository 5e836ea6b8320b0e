// Generates the OpenAPI 3.1 document from the routes. A schema with an `id` becomes a named component.
import { z } from 'zod';
import type { Permission } from '../roles.ts';
import { VERSION } from '../version.ts';
import { PROBLEM_TYPE } from './problem.ts';
import { ProblemDocument, Receipt } from './response-schemas.ts';
import type { Route } from './route.ts';
import { REWIND_TYPE, RewindEvent, WebhookEvent, WebhookHeaders } from './webhook-event.ts';

type JsonSchema = z.core.JSONSchema.JSONSchema;

const DESCRIPTION = `A replicated double-entry ledger. Amounts are strings of digits in the smallest unit of the asset.

Every payment needs an \`Idempotency-Key\`. Only a receipt with that key means that it is paid. Even a 4xx can follow \
a commit, because proxies repeat requests: retry with the same key. Use a new key for the same payment only after \`DECLINED\` or \`VOID\`, \
and list all earlier keys in \`replaces\`.`;

const TAGS: Readonly<Record<Route['tag'], string>> = {
  Payments: 'Transfers, holds and reversals.',
  Accounts: 'Accounts, their balances and their statements.',
  Grants: 'The rights of callers with the role `scoped`.',
  Keys: 'The outcome of a write, by its idempotency key.',
  Log: 'The committed transactions of a partition.',
  State: 'The key-value state that results from deltas.',
  Cluster: 'The health of the cluster, and the identity of the caller.',
};

const SCOPED: Readonly<Record<Permission['scoped'], string>> = {
  granted: 'A `scoped` caller is limited to its grant.',
  free: 'A `scoped` caller needs no grant.',
  denied: 'A `scoped` caller is refused.',
};

const KEY_HEADER = z.string().min(1).describe('Identifies the write: 1 to 64 bytes of UTF-8, the same in every retry.');
const RETRY_AFTER = { 'Retry-After': { description: 'The seconds to wait before a retry.', schema: { type: 'integer' } } };

/** The error responses, by component name. */
const PROBLEMS = {
  Invalid: { status: '400', description: 'The request is invalid.' },
  Unauthenticated: { status: '401', description: 'The token or certificate is missing, invalid, expired or revoked.' },
  Forbidden: { status: '403', description: 'The role or the grant of the caller does not permit the request.' },
  NotFound: { status: '404', description: 'There is no such account, hold, transaction or state key.' },
  Conflict: { status: '409', description: 'The request conflicts with the state of the ledger: see `code` and `hint`.' },
  Declined: {
    status: '422',
    description: 'No money moved, and the key is consumed. Resolve the `reason`, then use a new key with `replaces`.',
  },
  RateLimited: { status: '429', description: 'The caller has exceeded a limit. Repeat the request later.', headers: RETRY_AFTER },
  Unavailable: {
    status: '5XX',
    description: 'The outcome of a write is unknown. Repeat the request with the same key.',
    headers: RETRY_AFTER,
  },
  OtherProblem: { status: 'default', description: 'Another error, such as 410 for a compacted part of the log.' },
} as const;

/** Converts schemas, and collects the components that they refer to. */
class Components {
  readonly schemas: Record<string, unknown> = {};

  /** The input form leaves response objects open, so a generated client tolerates fields that are added later. */
  convert(schema: z.ZodType): JsonSchema {
    const wrapped = z.toJSONSchema(z.object({ schema }), { io: 'input', unrepresentable: 'any', override: simplify });
    const { properties, $defs } = JSON.parse(JSON.stringify(wrapped).replaceAll('"#/$defs/', '"#/components/schemas/'));
    Object.assign(this.schemas, $defs);
    return properties.schema;
  }

  parameters(place: 'path' | 'query' | 'header', object: z.ZodType | undefined): object[] {
    const { properties = {}, required = [] } = object === undefined ? {} : this.convert(object);
    return Object.entries(properties).map(([name, property]) => {
      const { description, ...schema } = property as JsonSchema;
      return { name, in: place, required: required.includes(name), description, schema };
    });
  }
}

/** Removes keywords that carry no information, and that some code generators mishandle. */
function simplify({ jsonSchema }: { readonly jsonSchema: z.core.JSONSchema.BaseSchema }): void {
  if (jsonSchema.minimum === Number.MIN_SAFE_INTEGER) delete jsonSchema.minimum;
  if (jsonSchema.maximum === Number.MAX_SAFE_INTEGER) delete jsonSchema.maximum;
  delete jsonSchema.propertyNames;
}

function operation(route: Route, components: Components): object {
  const { operationId, summary, description, tag, publishedBody: body = route.body } = route;
  const { role, scoped } = route.permission;
  const headers = z.object({ ...(route.needsKey ? { 'Idempotency-Key': KEY_HEADER } : {}), ...route.headers });
  const content = Object.entries(route.responses).map(([type, schema]) => [type, { schema: components.convert(schema) }]);
  const problems = Object.entries(PROBLEMS)
    .filter(([name]) => name !== 'NotFound' || (role === 'reader' && route.params !== undefined))
    .filter(([name]) => name !== 'Declined' || (role === 'writer' && route.responses['application/json'] === Receipt))
    .filter(([name]) => name !== 'Conflict' || tag !== 'Cluster')
    .map(([name, { status }]) => [status, { $ref: `#/components/responses/${name}` }]);
  return {
    operationId,
    summary,
    description: `${description}\n\nRequires the role \`${role}\` or higher. ${SCOPED[scoped]}`,
    tags: [tag],
    parameters: [
      ...components.parameters('path', route.params),
      ...components.parameters('header', headers),
      ...components.parameters('query', route.query),
    ],
    requestBody: body && {
      required: !body.safeParse(undefined).success,
      content: { 'application/json': { schema: components.convert(body) } },
    },
    responses: { 200: { description: 'Success.', content: Object.fromEntries(content) }, ...Object.fromEntries(problems) },
  };
}

/** The requests that `ledgerline webhook run` sends. */
const WEBHOOKS = {
  transaction: {
    operationId: 'receiveTransaction',
    summary: 'Receive a transaction',
    description: '`ledgerline webhook run` sends each transaction at least once, signed as Standard Webhooks specifies.',
    body: WebhookEvent,
  },
  [REWIND_TYPE]: {
    operationId: 'receiveRewind',
    summary: 'Receive the notice of a restore',
    description: 'This event precedes the transactions that a restored cluster sends for a partition.',
    body: RewindEvent,
  },
};

function webhookOperation({ body, ...names }: (typeof WEBHOOKS)[keyof typeof WEBHOOKS], components: Components): object {
  return {
    ...names,
    tags: ['Log'],
    security: [],
    parameters: components.parameters('header', WebhookHeaders),
    requestBody: { required: true, content: { 'application/json': { schema: components.convert(body) } } },
    responses: {
      '2XX': { description: 'The event is delivered, if the response arrives within 15 seconds.' },
      410: { description: 'The sender stops. When it is restarted, it sends the event again.' },
      default: { description: 'The sender retries indefinitely. It follows no redirect.', headers: RETRY_AFTER },
    },
  };
}

export function openApiDocument(routes: readonly Route[]): object {
  const components = new Components();
  const paths: Record<string, object> = {};
  for (const route of routes) paths[route.path] = { ...paths[route.path], [route.method.toLowerCase()]: operation(route, components) };
  const content = { [PROBLEM_TYPE]: { schema: components.convert(ProblemDocument) } };
  return {
    openapi: '3.1.0',
    info: { title: 'Ledgerline', version: VERSION, description: DESCRIPTION, license: { name: 'Apache-2.0', identifier: 'Apache-2.0' } },
    servers: [{ url: '.', description: 'The gateway that serves this document.' }],
    security: [{ bearerToken: [] }, { clientCertificate: [] }],
    tags: Object.entries(TAGS).map(([name, description]) => ({ name, description })),
    paths,
    webhooks: Object.fromEntries(Object.entries(WEBHOOKS).map(([name, one]) => [name, { post: webhookOperation(one, components) }])),
    components: {
      schemas: components.schemas,
      responses: Object.fromEntries(Object.entries(PROBLEMS).map(([name, { status: _, ...response }]) => [name, { ...response, content }])),
      securitySchemes: {
        bearerToken: { type: 'http', scheme: 'bearer', description: 'A token that the operator of the gateway has issued, or a JWT.' },
        clientCertificate: { type: 'mutualTLS', description: 'A certificate with a role in its subject, such as O=ledgerline-writer.' },
      },
    },
  };
}
