// The routes that set, revoke and list the grants of scoped callers. The nodes enforce the grants.
import type { AccountGrantInput, AccountReceipt, Accounts, Ledgerline } from '@ledgerline/client';
import { z } from 'zod';
import { OPERATIONS } from '#protocol';
import { defined } from '../../consensus/vocabulary/assert.ts';
import { ADMIN } from '../roles.ts';
import { keyQuery, partitionField, partitionQuery, segmentOr, withPlusSigns } from './fields.ts';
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
const RevokeRequest = z
  .strictObject({ ...content, partition: partitionField.describe('The partition. Default: the query parameter, or all partitions.') })
  .meta({ id: 'RevokeRequest', description: 'The content of the revoking transaction.' });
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

/** A partition that fails does not keep the others from revoking. */
async function revokeEverywhere(ledger: Ledgerline, ...call: Parameters<Accounts['revoke']>): Promise<AccountReceipt> {
  const revocations = Array.from({ length: ledger.partitions }, (_, at) => ledger.accounts({ partition: at + 1 }).revoke(...call));
  await Promise.allSettled(revocations);
  const [first] = await Promise.all(revocations);
  return defined(first, 'the receipt of partition 1');
}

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
    description:
      'After the response, no write of that caller commits and no read succeeds. It commits even if there is no such grant. Without `partition`, it commits under the same key in every partition, and returns the receipt of the first.',
    query: CHANGE.query.extend({ partition: keyQuery.shape.partition }),
    body: RevokeRequest.optional(),
    handle: async (ledger, given) => {
      const call = { ...given, body: given.body ?? {} };
      const input = { name: segmentOr(call.params.name, [call.query.name]), ...inputOf(call) };
      if (withPlusSigns(call.request.url, 'name', call.query.name) !== undefined)
        throw new Problem('INVALID', 'a + in the parameter `name` can mean a space or a plus sign', {
          refusal: { subject: 'request', advice: 'write %20 or %2B' },
        });
      const isChosen = (call.query.partition ?? call.body.partition) !== undefined;
      if (isChosen) return receiptText(await accountsOf(ledger, call).revoke(input, call.options));
      return receiptText(await revokeEverywhere(ledger, input, call.options));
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
    handle: async (ledger, { query, options }) =>
      JSON.stringify({ grants: await ledger.accounts({ partition: query.partition }).grants(options) }),
  }),
];
