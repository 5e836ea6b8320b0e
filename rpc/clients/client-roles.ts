// The permission that each method of the client port requires. A new method does not compile without one.
import { ledgerService } from '#protocol';
import { healthService } from '../health/health.ts';
import { ADMIN, FREE, GRANTED_READ, GRANTED_WRITE, type Permission, READER } from '../roles.ts';
import { reflectionService } from './reflection.ts';

const LEDGER: Readonly<Record<keyof typeof ledgerService, Permission>> = {
  submit: GRANTED_WRITE,
  submitOne: GRANTED_WRITE,
  tail: GRANTED_READ,
  lookup: GRANTED_READ,
  // `resolve` can write a void (a tombstone), after which nothing commits under the idempotency key.
  resolve: GRANTED_WRITE,
  committedOffset: FREE,
  describe: FREE,
  activity: READER,
  digestAt: FREE,
  readState: READER,
  readAccounts: GRANTED_READ,
  // Each read needs the permission of its own method.
  reads: FREE,
  scanAccounts: GRANTED_READ,
  takeSnapshot: ADMIN,
  transferLeadership: ADMIN,
  changeMembers: ADMIN,
  finalizeUpgrade: ADMIN,
  replay: ADMIN,
  listSnapshots: READER,
  verifySnapshots: READER,
  fetchSnapshot: READER,
  readEntries: READER,
};

const HEALTH: Readonly<Record<keyof typeof healthService, Permission>> = { check: FREE, watch: FREE, list: FREE };
const REFLECTION: Readonly<Record<keyof typeof reflectionService, Permission>> = { v1: FREE, v1alpha: FREE };

function byPath<Name extends string>(
  service: Readonly<Record<Name, { readonly path: string }>>,
  permissions: Readonly<Record<Name, Permission>>,
): [string, Permission][] {
  return (Object.keys(permissions) as Name[]).map((name) => [service[name].path, permissions[name]]);
}

/** Keyed by the gRPC method path. */
export const CLIENT_ROLES: ReadonlyMap<string, Permission> = new Map([
  ...byPath(ledgerService, LEDGER),
  ...byPath(healthService, HEALTH),
  ...byPath(reflectionService, REFLECTION),
]);
