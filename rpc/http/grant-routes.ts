// The routes that set, revoke and list the grants of scoped callers. The nodes enforce the grants.
import type { AccountGrantInput } from '@ledgerline/client';
import { z } from 'zod';
import { OPERATIONS } from '#protocol';
import { ADMIN } from '../roles.ts';
import { partitionQuery, segmentOr } from './fields.ts';
import { operationShape } from './operation-schemas.ts';
import { Problem } from './problem.ts';
import { receiptText } from './response-json.ts';
import { json, type Route, route } from './route.ts';
import { accountsOf, content, inputOf, PAYMENT } from './write-routes.ts';

const shape = operationShape<AccountGrantInput>('grant');
const { name, ...rights } = shape;

const repeatedName = name.optional().describe('If present, it must equal the name in the URL. A listed grant can thus be sent back.');
const GrantRequest = z
  .strictObject({ name: repeatedName, ...rights, ...content })
  .meta({ id: 'GrantRequest', description: OPERATIONS.grant.doc });
const RevokeRequest = z.strictObject(content).meta({ id: 'RevokeRequest', description: 'The content of the revoking transaction.' });
const Grant = z
  .object(shape)
  .required({ keyPrefix: true, debit: true, credit: true, read: true, manage: true, force: true })
  .meta({ id: 'Grant', description: 'The rights of a scoped caller in one partition.' });
const GrantList = z.object({ grants: z.array(Grant) }).meta({ id: 'GrantList', description: 'All grants of a partition.' });

const CHANGE = {
  ...PAYMENT,
  permission: ADMIN,
  path: '/v1/grants/{name}',
  tag: 'Grants',
  params: z.object({ name }),
  query: partitionQuery.extend({ name: name.optional().describe('Replaces the path segment, which must then be `-`.') }),
} as const;

export const GRANT_ROUTES: readonly Route[] = [
  route({
    ...CHANGE,
    method: 'PUT',
    operationId: 'grant',
    summary: 'Set a grant',
    description: 'Sets the rights of the scoped caller `name` in one partition, replacing its grant.',
    body: GrantRequest,
    handle: async (ledger, call) => {
      const input = { ...inputOf(call), name: segmentOr(call.params.name, [call.query.name]) };
      if ((call.body.name ?? input.name) !== input.name)
        throw new Problem('INVALID', 'the `name` in the body differs from that in the URL', { hint: 'omit `name` from the body' });
      return receiptText(await accountsOf(ledger, call).grant(input, call.options));
    },
  }),
  route({
    ...CHANGE,
    method: 'DELETE',
    operationId: 'revoke',
    summary: 'Revoke a grant',
    description: 'After the response, no write of that caller commits and no read succeeds. It commits even if there is no such grant.',
    body: RevokeRequest.optional(),
    handle: async (ledger, given) => {
      const call = { ...given, body: given.body ?? {} };
      const input = { name: segmentOr(call.params.name, [call.query.name]), ...inputOf(call) };
      return receiptText(await accountsOf(ledger, call).revoke(input, call.options));
    },
  }),
  route({
    method: 'GET',
    permission: ADMIN,
    path: '/v1/grants',
    tag: 'Grants',
    operationId: 'listGrants',
    summary: 'List grants',
    description:
      'Returns all grants of one partition, sorted by name. `readTags`, `readKeys`, `reverseKeys` and `holdsMax` are absent unless they are set. The read is linearizable.',
    query: partitionQuery,
    responses: json(GrantList),
    handle: async (ledger, { query, options }) => JSON.stringify({ grants: await ledger.accounts(query).grants(options) }),
  }),
];
