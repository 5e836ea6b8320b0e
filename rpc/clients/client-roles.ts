// The minimum role for each call of the client port. A new call does not compile without one.
import { ledgerService } from '#protocol';
import { healthService } from '../health/health.ts';
import type { Role } from '../roles.ts';
import { reflectionService } from './reflection.ts';

const LEDGER: Readonly<Record<keyof typeof ledgerService, Role>> = {
  submit: 'writer',
  submitOne: 'writer',
  tail: 'reader',
  lookup: 'reader',
  // `resolve` can write a void (a tombstone), after which nothing commits under the idempotency key.
  resolve: 'writer',
  committedOffset: 'reader',
  describe: 'reader',
  activity: 'reader',
  digestAt: 'reader',
  readState: 'reader',
  readAccounts: 'reader',
  scanAccounts: 'reader',
  takeSnapshot: 'admin',
  transferLeadership: 'admin',
  changeMembers: 'admin',
  finalizeUpgrade: 'admin',
  listSnapshots: 'reader',
  verifySnapshots: 'reader',
  fetchSnapshot: 'reader',
  readEntries: 'reader',
};

const HEALTH: Readonly<Record<keyof typeof healthService, Role>> = { check: 'reader', watch: 'reader', list: 'reader' };
const REFLECTION: Readonly<Record<keyof typeof reflectionService, Role>> = { v1: 'reader', v1alpha: 'reader' };

function rolesOf<Name extends string>(
  service: Readonly<Record<Name, { readonly path: string }>>,
  roles: Readonly<Record<Name, Role>>,
): [string, Role][] {
  return (Object.keys(roles) as Name[]).map((name) => [service[name].path, roles[name]]);
}

/** Keyed by the gRPC method path. */
export const CLIENT_ROLES: ReadonlyMap<string, Role> = new Map([
  ...rolesOf(ledgerService, LEDGER),
  ...rolesOf(healthService, HEALTH),
  ...rolesOf(reflectionService, REFLECTION),
]);
