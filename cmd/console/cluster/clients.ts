// Groups the connections that the nodes report into one row for each client. This is a pure function.
import type { NodeActivity } from '@ledgerline/client';

export interface ClientGroup {
  readonly key: string;
  readonly name: string;
  /** The name and role in its certificate. */
  readonly who: string | undefined;
  readonly role: string | undefined;
  readonly onBehalfOf: string | undefined;
  /** The address without the port, which differs for each connection. */
  readonly host: string;
  readonly nodes: readonly string[];
  readonly connections: number;
  /** The highest lag of its tails, in transactions. `undefined` if it has no tail. */
  readonly lag: number | undefined;
  /** The earliest expiry of its certificates. */
  readonly certificateExpiresAt: number | undefined;
}

/** Ordered by name, so that rows keep their positions between polls. */
export function clientGroups(nodes: readonly NodeActivity[]): ClientGroup[] {
  const groups = new Map<string, ClientGroup>();
  for (const { id, clients } of nodes)
    for (const { name, who, role, onBehalfOf, remote, tails, certificateExpiresAt } of clients) {
      const host = remote.replace(/:\d+$/, '');
      const key = JSON.stringify([name, onBehalfOf, who, role, host]);
      const known = groups.get(key);
      groups.set(key, {
        ...{ key, name, who, role, onBehalfOf, host },
        nodes: [...new Set([...(known?.nodes ?? []), id])],
        connections: (known?.connections ?? 0) + 1,
        lag: extreme(Math.max, [known?.lag, ...tails.map(({ lag }) => lag)]),
        certificateExpiresAt: extreme(Math.min, [known?.certificateExpiresAt, certificateExpiresAt]),
      });
    }
  return [...groups.values()].sort((left, right) => left.key.localeCompare(right.key));
}

function extreme(pick: (...values: number[]) => number, values: readonly (number | undefined)[]): number | undefined {
  const known = values.filter((value) => value !== undefined);
  return known.length === 0 ? undefined : pick(...known);
}
