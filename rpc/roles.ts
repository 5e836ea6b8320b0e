// The roles that a certificate can have in its subject, as O=ledgerline-ROLE.

/** Each role includes the permissions of those before it. */
export const ROLES = ['reader', 'writer', 'admin', 'node'] as const;
export type Role = (typeof ROLES)[number];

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
