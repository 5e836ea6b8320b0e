// The names that earlier releases taught, and whose safe value is now the only behaviour. Each interface accepts and
// ignores those of its list, and no other code reads them. The chart's list is in deploy/chart/templates/_retired.tpl.

export interface RetiredName {
  readonly name: string;
  /** The values, as text, that asked for a behaviour which no longer exists. They are reported. */
  readonly unsafe: readonly string[];
}

export interface RetiredVariable extends RetiredName {
  /** The commands that accept it, such as `webhook run`. */
  readonly commands: readonly string[];
}

export interface RetiredFlag extends RetiredVariable {
  readonly type: 'boolean' | 'string';
}

const OFF = ['false'];
const LOWER_LEVELS = ['0', '1', '2'];
const WITH_LEVEL = ['dev', 'gateway', 'reverse', 'mirror run', 'webhook run', 'publish run'];

export const RETIRED_FLAGS: readonly RetiredFlag[] = [
  { name: 'strict', type: 'boolean', unsafe: OFF, commands: ['gateway'] },
  { name: 'replay', type: 'boolean', unsafe: OFF, commands: ['reconcile'] },
  { name: 'strict-level', type: 'string', unsafe: LOWER_LEVELS, commands: WITH_LEVEL },
  { name: 'rewind-events', type: 'boolean', unsafe: OFF, commands: ['webhook run', 'publish run'] },
  { name: 'check', type: 'boolean', unsafe: OFF, commands: ['publish status'] },
  { name: 'restore-version', type: 'string', unsafe: [], commands: ['kubernetes prepare'] },
];

export const RETIRED_VARIABLES: readonly RetiredVariable[] = [
  { name: 'LEDGERLINE_GATEWAY_STRICT', unsafe: OFF, commands: ['gateway'] },
  { name: 'LEDGERLINE_HIDE_COMPACTED_TAGS', unsafe: OFF, commands: ['serve'] },
  { name: 'LEDGERLINE_STRICT_LEVEL', unsafe: LOWER_LEVELS, commands: WITH_LEVEL },
];

/** The keys of site.yaml, as paths with dots. `*` stands for every key of a mapping. */
export const RETIRED_SITE_KEYS: readonly RetiredName[] = [
  { name: 'webhooks.*.rewindEvents', unsafe: OFF },
  { name: 'publishers.*.rewindEvents', unsafe: OFF },
  { name: 'strictLevel', unsafe: LOWER_LEVELS },
  { name: 'restore.paused', unsafe: OFF },
];

/** The keys of a node's configuration, in the same form. */
export const RETIRED_NODE_KEYS: readonly RetiredName[] = [
  { name: 'archive.mustExist', unsafe: OFF },
  { name: 'accounts.hideCompactedTags', unsafe: OFF },
];

/** The notice for an unsafe value, or none. `shown` is the name as the user wrote it. */
export function noticesOf({ name, unsafe }: RetiredName, value: unknown, shown = name): string[] {
  const text = String(value).trim();
  return unsafe.includes(text) ? [`${shown} is set to ${text}, which has no effect: the safe behaviour always applies. Remove it`] : [];
}

/** Deletes the retired keys from a parsed document, and returns the notices. */
export function removeRetiredKeys(document: unknown, keys: readonly RetiredName[]): string[] {
  return keys.flatMap((retired) => removeKey(document, { retired, path: [] }));
}

function removeKey(section: unknown, { retired, path }: { readonly retired: RetiredName; readonly path: readonly string[] }): string[] {
  if (typeof section !== 'object' || section === null) return [];
  const [step, ...below] = retired.name.split('.').slice(path.length);
  return Object.entries(section).flatMap(([key, value]) => {
    if (step !== '*' && step !== key) return [];
    if (below.length > 0) return removeKey(value, { retired, path: [...path, key] });
    Reflect.deleteProperty(section, key);
    return noticesOf(retired, value, [...path, key].join('.'));
  });
}
