// Determines whose role is insufficient for a call: that of the caller, or that of its proxy.
import type { Denial } from '#protocol';
import { isPermitted, organizationOf, type Permission, type Role } from './roles.ts';

interface Named {
  readonly name: string;
  readonly role: Role;
}

export interface Denied {
  readonly denial: Denial;
  readonly detail: string;
}

/** Returns `undefined` if both roles permit `action`. The proxy is named only if the caller's own role is enough. */
export function roleRefusal(
  action: string,
  permission: Permission,
  { certified, onBehalfOf: party }: { readonly certified?: Named | undefined; readonly onBehalfOf?: Named | undefined },
): Denied | undefined {
  const needsRole = `${action} needs the role ${permission.role}`;
  if (party !== undefined && !isPermitted(party.role, permission))
    return { denial: party.role === 'scoped' ? 'scope' : 'role', detail: `${needsRole}; '${party.name}' has the role ${party.role}` };
  if (certified === undefined || isPermitted(certified.role, permission)) return undefined;
  const { name, role } = certified;
  const needsCertificate = `${action} needs a certificate with O=${organizationOf(permission.role)}`;
  const certificate = `the certificate of '${name}' has O=${organizationOf(role)}`;
  if (party === undefined) return { denial: role === 'scoped' ? 'scope' : 'role', detail: `${needsCertificate}; ${certificate}` };
  if (party.role === 'scoped')
    return { denial: 'scoped-proxy', detail: `${needsCertificate}; the certificate of the proxy '${name}' has the role ${role}` };
  const detail = `${needsRole}; '${party.name}' has the role ${role} through this proxy, because ${certificate}`;
  return { denial: role === 'scoped' ? 'scope' : 'proxy', detail };
}
