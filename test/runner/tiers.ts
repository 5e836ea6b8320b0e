// Divides the test files into two tiers. `make test` runs the quick tier, which covers every part of the product within
// five minutes on two cores. `make test-slow` runs the slow tier, most of which the short form of CI rotates.

/** The suites that start no cluster of processes. CI always runs them whole, at full size. */
export const UNIT_SUITES = ['unit', 'conformance'];

/** The files and folders of the quick tier, except for `SLOW`. */
const QUICK = [
  ...UNIT_SUITES,
  'golden',
  'rules',
  'simulation/sample.test.ts',
  'checking/model/golden.test.ts',
  // Three nodes that are killed under load.
  'chaos/demo.test.ts',
  // The README's commands, with the gateway.
  'processes/manual/readme.test.ts',
];

/** The files that build a release, and those that take the longest, except for the main tests of each component. */
const SLOW = [
  'conformance/account-model.test.ts',
  'rules/compiling.test.ts',
  'rules/clients',
  'rules/released-types.test.ts',
  'unit/bench/transfers.test.ts',
  'unit/client-sdk/accounts/account-paging.test.ts',
  'unit/client-sdk/accounts/long-scans.test.ts',
  'unit/client-sdk/accounts/statements.test.ts',
  'unit/client-sdk/accounts/tags.test.ts',
  'unit/client-sdk/between-partitions.test.ts',
  'unit/client-sdk/calls.test.ts',
  'unit/client-sdk/cancellation.test.ts',
  'unit/client-sdk/cluster/exit.test.ts',
  'unit/client-sdk/cluster/load-balancer.test.ts',
  'unit/client-sdk/cluster/scoped-role.test.ts',
  'unit/client-sdk/cluster/stream-resets.test.ts',
  'unit/client-sdk/codec/account-operations.test.ts',
  'unit/client-sdk/codec/releases.test.ts',
  'unit/client-sdk/deadlines.test.ts',
  'unit/client-sdk/derive/callers.test.ts',
  'unit/client-sdk/derive/consume/concurrency.test.ts',
  'unit/client-sdk/derive/consume/concurrent-histories.test.ts',
  'unit/client-sdk/derive/consume/histories.test.ts',
  'unit/client-sdk/derive/graceful-close.test.ts',
  'unit/client-sdk/derive/outages.test.ts',
  'unit/client-sdk/derive/view-histories.test.ts',
  'unit/client-sdk/derive/view-progress.test.ts',
  'unit/client-sdk/derive/view-types.test.ts',
  'unit/client-sdk/examples.test.ts',
  'unit/client-sdk/input/arguments.test.ts',
  'unit/client-sdk/payload/clock-rules.test.ts',
  'unit/client-sdk/payload/written.test.ts',
  'unit/client-sdk/read/account-transactions.test.ts',
  'unit/client-sdk/read/filter-guards.test.ts',
  'unit/client-sdk/read/members.test.ts',
  'unit/client-sdk/read/receipt.test.ts',
  'unit/client-sdk/read/scoped-tail.test.ts',
  'unit/client-sdk/read/slow-download.test.ts',
  'unit/client-sdk/read/snapshots.test.ts',
  'unit/client-sdk/read/status.test.ts',
  'unit/client-sdk/recipes-memory.test.ts',
  'unit/client-sdk/recipes-restricted.test.ts',
  'unit/client-sdk/recipes-scoped.test.ts',
  'unit/client-sdk/snippets.test.ts',
  'unit/client-sdk/submit/bulk-attempt.test.ts',
  'unit/client-sdk/submit/idle.test.ts',
  'unit/client-sdk/submit/result-slices.test.ts',
  'unit/client-sdk/transact/contention.test.ts',
  'unit/client-sdk/transfers/payment-fields.test.ts',
  'unit/client-sdk/transfers/transfers.test.ts',
  'unit/cmd/gateway/issuer-keys.test.ts',
  'unit/cmd/gateway/sign-in.test.ts',
  'unit/cmd/gateway/whole-gateway.test.ts',
  'unit/cmd/chaos/real-refunds.test.ts',
  'unit/cmd/chaos/verdict.test.ts',
  'unit/cmd/chaos/workloads/workloads.test.ts',
  'unit/cmd/cli/accounts/bookkeeping.test.ts',
  'unit/cmd/cli/accounts/cards.test.ts',
  'unit/cmd/cli/accounts/grants.test.ts',
  'unit/cmd/cli/accounts/journal.test.ts',
  'unit/cmd/cli/accounts/month-end.test.ts',
  'unit/cmd/cli/accounts/refunds.test.ts',
  'unit/cmd/cli/accounts/sources.test.ts',
  'unit/cmd/cli/arguments.test.ts',
  'unit/cmd/cli/backup/archive-commands.test.ts',
  'unit/cmd/cli/backup/from-data-archive.test.ts',
  'unit/cmd/cli/backup/restore-link.test.ts',
  'unit/cmd/cli/client/storage-commands.test.ts',
  'unit/cmd/cli/doctor/machine.test.ts',
  'unit/cmd/cli/kubernetes/restore.test.ts',
  'unit/cmd/cli/import/postings.test.ts',
  'unit/cmd/cli/import/refunds.test.ts',
  'unit/cmd/cli/import/round-trip.test.ts',
  'unit/cmd/import/formats/statements.test.ts',
  'unit/cmd/cli/import/transfers.test.ts',
  'unit/cmd/cli/kubernetes/certificates.test.ts',
  'unit/cmd/cli/members/members.test.ts',
  'unit/cmd/server/tracing/node-tracing.test.ts',
  'unit/cmd/shared/partial-crls.test.ts',
  'unit/consensus/accounts/grant-model.test.ts',
  'unit/consensus/accounts/grant-secrets.test.ts',
  'unit/consensus/accounts/hold-limits.test.ts',
  'unit/consensus/accounts/released-rows.test.ts',
  'unit/consensus/ledger/model.test.ts',
  'unit/consensus/ledger/release-limit.test.ts',
  'unit/consensus/node/accounts/account-reads.test.ts',
  'unit/consensus/node/accounts/admission-limits.test.ts',
  'unit/consensus/node/accounts/hold-reads.test.ts',
  'unit/consensus/node/accounts/refunds.test.ts',
  'unit/consensus/node/accounts/scan-steps.test.ts',
  'unit/consensus/node/accounts/scoped-callers.test.ts',
  'unit/consensus/node/accounts/scoped-searches.test.ts',
  'unit/consensus/node/log/history-reader.test.ts',
  'unit/consensus/node/snapshots/key-transfer.test.ts',
  'unit/consensus/node/snapshots/recovery-during-repair.test.ts',
  'unit/consensus/node/snapshots/snapshot-fallback.test.ts',
  'unit/consensus/node/snapshots/thin-compaction.test.ts',
  'unit/rpc/clients/failover.test.ts',
  'unit/consensus/node/leadership/resignation.test.ts',
  'unit/rpc/clients/released-tails.test.ts',
  'unit/consensus/node/snapshots/thin-faults.test.ts',
  'unit/consensus/node/snapshots/thin-recovery.test.ts',
  'unit/consensus/node/state/derived-data.test.ts',
  'unit/deploy/alerts.test.ts',
  'unit/deploy/released-sites.test.ts',
  'unit/deploy/site-init.test.ts',
  'unit/deploy/site-install.test.ts',
  'unit/deploy/chart-restore.test.ts',
  'unit/deploy/chart.test.ts',
  'unit/log/archive/lost-chunks.test.ts',
  'unit/log/archive/packs.test.ts',
  'unit/log/archive/restore/restore-archive.test.ts',
  'unit/log/archive/write/archive-start.test.ts',
  'unit/log/archive/write/chunk-repair.test.ts',
  'unit/log/archive/write/lost-archives.test.ts',
  'unit/log/archive/write/partition-archiver.test.ts',
  'unit/log/archive/write/restorable.test.ts',
  'unit/log/backup/salvaged-snapshots.test.ts',
  'unit/log/backup/salvaged-source.test.ts',
  'unit/log/inspect/verify.test.ts',
  'unit/log/journal/crash.test.ts',
  'unit/log/keys/level-faults.test.ts',
  'unit/log/keys/level-model.test.ts',
  'unit/log/keys/node-key-index.test.ts',
  'unit/log/keys/run-faults.test.ts',
  'unit/log/level/key-filter.test.ts',
  'unit/log/level/level-crash.test.ts',
  'unit/log/partition/concurrent-removal.test.ts',
  'unit/log/recovery/bit-sweep.test.ts',
  'unit/log/recovery/crash-property.test.ts',
  'unit/log/segments/read-ahead.test.ts',
  'unit/log/segments/seal-digest.test.ts',
  'unit/log/segments/seal.test.ts',
  'unit/rpc/http/bookkeeping.test.ts',
  'unit/rpc/http/limits.test.ts',
  'unit/rpc/http/workbook.test.ts',
  'unit/rpc/limits/client-limits.test.ts',
  'unit/rpc/peers/faulty-links.test.ts',
  'unit/rpc/peers/peer-requests.test.ts',
  'unit/rpc/peers/pipes.test.ts',
  'unit/rpc/tls/chains.test.ts',
  'unit/rpc/tls/connections.test.ts',
  'unit/rpc/tls/files.test.ts',
  'unit/rpc/tls/names.test.ts',
  'unit/rpc/tls/renewal.test.ts',
];

/** The parts of the slow tier that are in every shard. */
const IN_EVERY_SHARD = [
  ...UNIT_SUITES,
  'rules/clients',
  'rules/released-types.test.ts',
  'processes/packages/package.test.ts',
  'processes/upgrade/upgrade-last-release.test.ts',
  'processes/kill',
  'processes/accounts/accounts-durability.test.ts',
  'processes/real-disk/power-cut.test.ts',
  // Restores from a backup and from an archive.
  'processes/restore/restore-to.test.ts',
  'processes/archive/lost-key-index.test.ts',
  'chaos/run.test.ts',
  // These plant the bugs of the shard.
  'planted-bugs',
  'checking/crash-states/planted-bugs.test.ts',
  'checking/exhaustive/planted-bugs.test.ts',
  'checking/model/membership-bugs.test.ts',
  'checking/model/planted-bugs.test.ts',
];

export const TIERS = ['quick', 'slow'] as const;
export type Tier = (typeof TIERS)[number];

/** The paths of this file. The runner rejects one that matches no test. */
export const TIER_PATHS: readonly string[] = [...QUICK, ...SLOW, ...IN_EVERY_SHARD];

/** Whether the source is the file `path`, or is in the folder `path`. */
export function isAt(source: string, path: string): boolean {
  return source === path || source.startsWith(`${path}/`);
}

function isListed(source: string, paths: readonly string[]): boolean {
  return paths.some((path) => isAt(source, path));
}

export function tierOf(source: string): Tier {
  return isListed(source, QUICK) && !isListed(source, SLOW) ? 'quick' : 'slow';
}

/** Whether the quick size may omit cases of the file. */
export function isSized(source: string): boolean {
  return isListed(source, [...UNIT_SUITES, 'simulation/sample.test.ts']);
}

/** Whether the file belongs to only one shard. */
export function isRotated(source: string): boolean {
  return tierOf(source) === 'slow' && !isListed(source, IN_EVERY_SHARD);
}
