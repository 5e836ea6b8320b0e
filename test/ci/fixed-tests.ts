// The slow tests that CI runs on every change. They include a test of each guarantee on real processes.

/** These run at the quick size, because the full size would not fit. */
export const SHORTENED_TESTS = ['processes/packages/package', 'chaos/sick-nodes'];

export const FIXED_TESTS = [
  'chaos/kill-loop',
  'chaos/payment-service',
  'chaos/run',
  'processes/cluster/received',
  'processes/commands/cli',
  'processes/imports/real-input',
  'processes/kill/journal-records',
  'processes/real-disk/power-cut',
  'processes/restore/four-kinds',
  'processes/restore/lost-majority',
  'processes/restore/replay',
  'processes/restore/restore-to',
  'processes/storage/damage',
  'processes/storage/state',
  'processes/upgrade/stored-requests',
  'processes/upgrade/upgrade-last-release',
  'unit/cmd/restore/table',
];
