// The SDK must derive the same role from its certificate as a node does. A writer that takes itself for scoped cannot
// compare a retry with the log, and reports KEY_REUSED for a payment that it has made.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Cluster } from '#client-sdk/dist/src/cluster/cluster.js';
import { TlsIdentity } from '#client-sdk/dist/src/cluster/tls.js';
import { organizationOf, ROLES, roleAmong } from '../../../../rpc/roles.ts';
import { Authority } from '../../../support/certificates.ts';

test('a certificate is scoped only if it has no higher role', async (context) => {
  const authority = await Authority.make(context);
  for (const other of ['Example', 'ledgerline-team', ...ROLES.map(organizationOf)]) {
    const identity = await TlsIdentity.open(await authority.issue(`/O=ledgerline-scoped/O=${other}/CN=cards`));
    const cluster = new Cluster(['127.0.0.1:1'], 'test', identity);
    context.after(() => cluster.close());
    assert.equal(cluster.isScoped(), roleAmong(['ledgerline-scoped', other]) === 'scoped', other);
  }
});
