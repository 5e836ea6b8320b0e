// The cluster formats, and the lowest format in which an account operation can be logged. See docs/compatibility.md.
import { OPERATION_TRAITS } from './account-operations.gen.ts';

/** For each format: the first release that supports it, and what it adds, for messages. */
export const FORMATS = {
  1: { release: '0.1.0', features: 'transactions' },
  2: { release: '0.2.0', features: 'accounts' },
  3: {
    release: '0.3.0',
    features: 'tags, value dates, grants, `force`, `closePeriod`, `require`, `adjust`, `excess` and holds with `upTo` or `expiresAt`',
  },
  4: { release: '0.4.0', features: 'grants with `readTags`, `readKeys`, `holdsMax` or no `keyPrefix`' },
  5: { release: '0.6.0', features: 'partial refunds, `reinstate`, `reverseKeys`, and legs with `sources` or `atLeast`' },
  6: { release: '0.9.0', features: 'budgets' },
} as const;

export type ClusterFormat = keyof typeof FORMATS;

/** The format of a new cluster, and the result of `upgrade finalize`. */
export const NEWEST_CLUSTER_FORMAT = Object.keys(FORMATS).length as ClusterFormat;

/** A node raises its data to this format when it starts. It is the newest format of the previous release. */
export const OLDEST_WRITTEN_FORMAT: ClusterFormat = 5;

interface Operation {
  readonly kind: string;
}

/** Whether this version supports the format. */
export function isClusterFormat(value: unknown): value is ClusterFormat {
  return typeof value === 'number' && value in FORMATS;
}

/** `annotations` is set if the request has tags or a value date. */
export function formatOfRequest({
  operations,
  annotations,
}: {
  readonly operations: readonly Operation[];
  readonly annotations?: unknown;
}): ClusterFormat {
  let format = annotations === undefined ? 2 : 3;
  for (const operation of operations) format = Math.max(format, formatOfOperation(operation.kind as Kind, operation));
  return format as ClusterFormat;
}

type Kind = keyof typeof OPERATION_TRAITS;

export function formatOfOperation(kind: Kind, values: object): ClusterFormat {
  const traits = OPERATION_TRAITS[kind];
  let format: ClusterFormat = traits.format;
  for (const field of traits.laterFields) {
    const value: unknown = Reflect.get(values, field.property);
    const isEmpty = value === false || value === '' || (Array.isArray(value) && value.length === 0);
    const isAbsent = value === undefined || (isEmpty && field.when !== 'given');
    if (field.format > format && isAbsent === (field.when === 'absent')) format = field.format;
  }
  return format;
}
