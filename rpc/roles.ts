// The roles that a certificate can have in its subject, as O=ledgerline-ROLE.

/** The roles that a caller of the gateway can have. */
export const CALLER_ROLES = ['scoped', 'reader', 'writer', 'admin'] as const;
/** From `reader` on, each role includes the permissions of those before it. `scoped` has only those of its grant. */
export const ROLES = [...CALLER_ROLES, 'node'] as const;
export type Role = (typeof ROLES)[number];

/** The access rule of a gRPC method or an HTTP route. */
export interface Permission {
  /** The minimum role, also for the proxy of a scoped caller. */
  readonly role: Exclude<Role, 'scoped'>;
  /** For a scoped caller. `granted`: the node checks the request against its grant. `free`: it needs no grant. */
  readonly scoped: 'granted' | 'free' | 'denied';
}

export const FREE: Permission = { role: 'reader', scoped: 'free' };
export const GRANTED_READ: Permission = { role: 'reader', scoped: 'granted' };
export const GRANTED_WRITE: Permission = { role: 'writer', scoped: 'granted' };
export const READER: Permission = { role: 'reader', scoped: 'denied' };
export const ADMIN: Permission = { role: 'admin', scoped: 'denied' };
/** Applies to a method or route that declares no permission. */
export const NODES_ONLY: Permission = { role: 'node', scoped: 'denied' };

export function isPermitted(role: Role, permission: Permission): boolean {
  return role === 'scoped' ? permission.scoped !== 'denied' : hasRole(role, permission.role);
}

export function hasRole(role: Role, minimum: Role): boolean {
  return ROLES.indexOf(role) >= ROLES.indexOf(minimum);
}

export function lowerRole(one: Role, other: Role): Role {
  return hasRole(one, other) ? other : one;
}

export function organizationOf(role: Role): string {
  return `ledgerline-${role}`;
}

/** The highest role that the organizations grant, or `undefined` if they grant none. */
export function roleAmong(organizations: readonly string[]): Role | undefined {
  return ROLES.findLast((role) => organizations.includes(organizationOf(role)));
}
