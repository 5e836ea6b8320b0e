// What each job of CI runs. docs/internals/ci.md describes them, and rules/ci.test.ts keeps them complete.
import { takesBranches } from '../runner/suites.ts';
import { isListed, tierOf, UNIT_SUITES } from '../runner/tiers.ts';

type Filter = (source: string) => boolean;

export interface CiJob {
  /** The arguments of a `make` that runs first, and the minutes after which it has hung. */
  readonly make?: { readonly args: string; readonly timeoutMinutes: number; readonly runs?: Filter };
  /** The test files that run at full size. */
  readonly full?: Filter;
  /** The test files that run at the quick size. */
  readonly quick?: Filter;
  /** Set if the job repeats the files of others, on the Node.js that they do not use. */
  readonly usesDefaultNode?: true;
}

/** The slow tests of every change: those that docs/guarantees.md cites, the stored data, and one for each interface. */
export const FIXED_TESTS = [
  ...inFolder('chaos', 'kill-loop', 'payment-service', 'run', 'sick-nodes'),
  ...inFolder('simulation', 'accounts', 'availability', 'old-copies'),
  ...inFolder('unit/client-sdk', 'derive/view-histories', 'read/receipt', 'submit/backlog'),
  ...inFolder('unit', 'cmd/restore/table', 'consensus/ledger/model', 'consensus/node/clients/load-shedding', 'rpc/clients/failover'),
  ...inFolder('processes', 'cluster/received', 'commands/cli', 'imports/real-input', 'packages/package'),
  ...inFolder('processes', 'archive/site-loss', 'gateway/gateway-cut-off', 'network/unreachable-address'),
  ...inFolder('processes', 'kill/journal-records', 'real-disk/power-cut'),
  ...inFolder('processes/restore', 'four-kinds', 'lost-majority', 'replay', 'restore-to'),
  ...inFolder('processes/storage', 'damage', 'rolled-back', 'state', 'thread-pool'),
  ...inFolder('processes/upgrade', 'upgrade', 'upgrade-last-release', 'stored-requests', 'stored-recoveries', 'cluster-format-fixture'),
  ...inFolder('processes/upgrade', 'released-feeds', 'released-fencing', 'released-key-gap', 'released-pause', 'released-records'),
  ...inFolder('processes', 'mirror/faults', 'webhook/delivery', 'publish/nats', 'stores/postgres'),
  ...inFolder('processes', 'console/period', 'clients/python/conformance'),
];

export const EVERY_CHANGE: CiJob = {
  // As a reader of the README runs it: with one Node.js.
  make: { args: 'test LEDGERLINE_NEWER_NODE=', timeoutMinutes: 30, runs: (source) => tierOf(source) === 'quick' },
  full: (source) => tierOf(source) === 'gate',
  quick: at(...FIXED_TESTS),
};

/** Together, these run every test file at full size, and plant every bug of the bank. */
export const NIGHTLY: Readonly<Record<string, CiJob>> = {
  unit: { make: { args: 'coverage', timeoutMinutes: 30, runs: takesBranches }, full: at(...UNIT_SUITES, 'golden', 'rules') },
  'default-node': { full: (source) => isListed(source, UNIT_SUITES) || tierOf(source) === 'gate', usesDefaultNode: true },
  simulation: { full: at('simulation', 'checking') },
  seeds: { make: { args: 'sim-daily SEEDS=3000 NODE=$(LEDGERLINE_NEWER_NODE)', timeoutMinutes: 110 } },
  'planted-bugs': { full: at('planted-bugs') },
  chaos: { make: { args: 'demo NODE=$(LEDGERLINE_NEWER_NODE)', timeoutMinutes: 30 }, full: at('chaos') },
  'chaos-bugs': { make: { args: 'chaos-planted-bugs', timeoutMinutes: 110 } },
  archive: { make: { args: 'archive-test', timeoutMinutes: 60 }, full: processes('archive', 'object-stores') },
  recovery: { full: processes('kill', 'real-disk', 'restore', 'storage') },
  cluster: { full: processes('chaos', 'cluster', 'deploy', 'kubernetes', 'monitoring', 'network', 'packages', 'tenants', 'upgrade') },
  feeds: { full: processes('mirror', 'publish', 'stores', 'webhook') },
  interfaces: { full: processes('accounts', 'clients', 'commands', 'console', 'gateway', 'imports', 'manual') },
};

function inFolder(folder: string, ...names: readonly string[]): string[] {
  return names.map((name) => `${folder}/${name}`);
}

function at(...paths: readonly string[]): Filter {
  return (source) => isListed(source, paths);
}

function processes(...folders: readonly string[]): Filter {
  return at(...inFolder('processes', ...folders));
}
