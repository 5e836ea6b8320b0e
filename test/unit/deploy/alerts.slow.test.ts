// The Prometheus alerts match the metrics of a node. If promtool is installed, each alert is checked to fire exactly
// when it should.
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { parse, stringify } from 'yaml';
import { needs } from '../../support/prerequisites.ts';
import { mistakesIn } from './expressions.ts';

const FILE = 'deploy/monitoring/alerts.yaml';

interface Alert {
  readonly alert: string;
  readonly expr: string;
}

const { groups } = parse(readFileSync(FILE, 'utf8')) as { groups: readonly { readonly rules: readonly Alert[] }[] };
const alerts = groups.flatMap(({ rules }) => rules);

const ONE_OF_THREE_INACTIVE = [
  'ledgerline_voters{job="ledgerline"} 3',
  'ledgerline_follower_active{job="ledgerline",follower="n3"} 0',
  'up{job="ledgerline",instance="n1"} 1',
  'up{job="ledgerline",instance="n2"} 1',
];

/** n1 is the best informed. n2 cannot reach the store, and n3 is cut off, so it has nothing to archive. */
const ARCHIVING_NODES = [
  'ledgerline_archive_offset{node="n1"} 50',
  'ledgerline_archive_offset{node="n2"} 0',
  'ledgerline_archive_lag_seconds{node="n2"} 900',
  'ledgerline_archive_offset{node="n3"} 50',
  'ledgerline_archive_lag_seconds{node="n3"} 0',
];

/** n1 leads. The follower n2 has lost its mount of the archive, which does not affect a restore. */
const AUDITING_NODES = [
  'ledgerline_is_leader{node="n1"} 1',
  'ledgerline_archive_offset{node="n1"} 50',
  'ledgerline_is_leader{node="n2"} 0',
  'ledgerline_archive_offset{node="n2"} 50',
  'ledgerline_archive_restorable_offset{node="n2"} 0',
  'ledgerline_archive_failing{node="n2"} 1',
];

/** A leader that has never found an archive. Only its failure distinguishes a missing archive from an empty one. */
const MISSING_ARCHIVE: Case = [
  'ledgerline_archive_failing',
  '0x120',
  '0 1x119',
  'ledgerline_is_leader 1',
  'ledgerline_archive_offset 0',
  'ledgerline_archive_restorable_offset 0',
];

/** Three voters, of which n2 cannot serve, and a learner that cannot serve either. */
const ONE_OF_THREE_UNFIT = [
  'ledgerline_voters{node="n1"} 3',
  'ledgerline_can_serve{node="n2"} 0',
  'ledgerline_voters{node="n2"} 3',
  'ledgerline_disk_full{node="n2"} 1',
  'ledgerline_can_serve{node="n4"} 0',
  'ledgerline_is_voter{node="n4"} 0',
];

type Case = readonly [metric: string, well: string, ill: string, ...steady: string[]];

/**
 * For each alert: a metric, its per-minute values over two hours when healthy and when the alert must fire, and other
 * series with constant values.
 */
const CASES: Readonly<Record<string, Case>> = {
  LedgerlineNoLeader: ['ledgerline_has_leader{partition="1"}', '1x120', '1 0x119'],
  LedgerlineNothingCommits: ['ledgerline_outage{why="not-acknowledged"}', '_x120', '1x120'],
  LedgerlinePaused: [
    'ledgerline_paused{node="n1"}',
    '0x120',
    '1x120',
    'ledgerline_is_leader{node="n1"} 1',
    'ledgerline_paused{node="n2"} 1',
    'ledgerline_is_leader{node="n2"} 0',
  ],
  LedgerlineMajorityUnfit: ['ledgerline_can_serve{node="n1"}', '1x114 0 1x4', '1 0x119', ...ONE_OF_THREE_UNFIT],
  LedgerlineNodeUnfit: [
    'ledgerline_unfit_seconds{reason="stalled-disk"}',
    '9x120',
    '0+60x120',
    'ledgerline_unfit_seconds{reason="full-disk"} 900',
    'ledgerline_unfit_seconds{reason="missing-keys"} 36000',
  ],
  LedgerlineKeyFetchStalled: ['ledgerline_key_fetch_stalled_seconds{partition="1"}', '299x120', '0+60x120'],
  LedgerlineLinkStalled: ['ledgerline_follower_link_stalled{follower="n3"}', '0x113 1 1 0x4', '0 1x119'],
  LedgerlineNodeDown: ['up{job="ledgerline"}', '1x120', '1 0x119'],
  LedgerlineClusterGone: ['up{job="ledgerline"}', '1x120', '1x10 stale'],
  LedgerlineNodeMissing: ['up{job="ledgerline"}', '1x120', '1x10 stale', ...ONE_OF_THREE_INACTIVE],
  LedgerlineNodeCutOff: ['ledgerline_follower_active{node="n1",follower="n3"}', '1x120', '1 0x119', 'ledgerline_has_leader{node="n3"} 0'],
  LedgerlineNotServing: ['ledgerline_has_leader{node="n1"}', '0x120', '_x120', 'ledgerline_ready{node="n1"} 0'],
  LedgerlineRestarts: ['process_start_time_seconds{job="ledgerline"}', '5x90 6x6 7x6 8x16', '5x90 6x6 7x6 8x6 9x9'],
  LedgerlineRolledBack: ['ledgerline_rolled_back_nodes_total', '1x120', '0x60 1x60'],
  LedgerlineEntriesLost: ['ledgerline_lost_ranges', '0x120', '0 1x119'],
  LedgerlineStatesDiffer: ['ledgerline_diverged_nodes', '0x120', '0 1x119'],
  LedgerlineEndUnclear: ['ledgerline_unclear_end', '0x120', '0 1x119'],
  LedgerlineDiskFull: ['ledgerline_disk_full', '0x120', '0 1x119'],
  LedgerlineArchiveLag: ['ledgerline_archive_lag_seconds{node="n1"}', '30x120', '2 31x119', ...ARCHIVING_NODES],
  LedgerlineUnrestorable: ['ledgerline_archive_restorable_offset{node="n1"}', '50x120', '50 20x119', ...AUDITING_NODES],
  LedgerlineArchiveFails: ['ledgerline_archive_failing{node="n1"}', '0x112 1x2 0x5', '0 1x119'],
  LedgerlineDiskFilling: ['ledgerline_disk_free_bytes', '900000-1x120', '900000-300x120'],
  LedgerlineAccountMemory: ['ledgerline_account_memory_bytes', '900x120', '900 901x119', 'ledgerline_account_memory_limit_bytes 1000'],
  LedgerlineKeyMemory: [
    'ledgerline_key_index_memory_needed_bytes',
    '900x120',
    '900 990x119',
    'ledgerline_key_index_memory_bytes 900',
    'ledgerline_key_index_memory_limit_bytes 1000',
  ],
  LedgerlineKeyMergeWaits: ['ledgerline_key_index_waiting_merges', '0x70 7x20 0x30', '1x100 0x5 1x15'],
  LedgerlineDamage: ['ledgerline_damage_repaired_total', '3x120', '0x60 1x60'],
  LedgerlineFollowerBehind: ['ledgerline_follower_lag_entries', '500x120', '0+1000x120'],
  LedgerlineEvenVoters: ['ledgerline_voters{partition="1"}', '3x120', '3 4x119'],
  LedgerlineVersionsDiffer: ['ledgerline_nodes_of_other_versions', '0x120', '0 1x119'],
  LedgerlineSlowDisk: ['ledgerline_sync_duration_seconds_bucket{le="0.25"}', '0+100x120', '0+90x120'],
  LedgerlineAudit: ['ledgerline_audit_lines_waiting', '0x120', '0 1x119'],
  LedgerlineElections: ['ledgerline_elections_total', '0x100 1x20', '0+1x120'],
  LedgerlineCertificate: ['ledgerline_certificate_ends_soon', '0x120', '0 1x119'],
  LedgerlineClientExpiry: ['ledgerline_client_cert_ends_soon{client="shop"}', '0x120', '0 1x119'],
  LedgerlineRefusals: ['ledgerline_certificate_refusals_total', '0x108 1x12', '0+1x120'],
  LedgerlineCrlUnusable: ['ledgerline_crl_unusable', '0x120', '0 1x119'],
  LedgerlineUnprotected: ['ledgerline_unprotected', '0x120', '1x120'],
  LedgerlineFeedStopped: ['ledgerline_feed_active{instance="a"}', '1x100 0x3 1x17', '1x10 stale', 'ledgerline_feed_active{instance="b"} 0'],
  LedgerlineFeedDown: ['up{job="feeds"}', '0x3 1x117', '0x120', 'up{job="feedback"} 0'],
  LedgerlineNoGateway: ['ledgerline_gateway_ready{instance="a"}', '1x120', '1x10 stale', 'ledgerline_gateway_ready{instance="b"} 0'],
  LedgerlineGatewayDown: ['ledgerline_gateway_ready{instance="a"}', '1x112 0x2 1x5', '0x120', 'ledgerline_gateway_ready{instance="b"} 1'],
  LedgerlineIssuerKeys: ['ledgerline_gateway_issuers_failing', '0x112 1x2 0x5', '1x120'],
  LedgerlineFeedLag: ['ledgerline_feed_lag_seconds{feed="mirror/ledger"}', '60x120', '0 61x119'],
  LedgerlineClock: ['ledgerline_clock_difference_seconds', '_x120', '-7200x120'],
};

const FURTHER_CASES: readonly (readonly [alert: string, Case])[] = [
  ['LedgerlineMajorityUnfit', ['ledgerline_disk_full{node="n1"}', '0x120', '0 1x119', ...ONE_OF_THREE_UNFIT]],
  ['LedgerlineNodeUnfit', ['ledgerline_unfit_seconds{reason="loading"}', '_x106 0+60x14', '0+60x120']],
  ['LedgerlineDamage', ['ledgerline_key_blocks_repaired_total', '3x120', '0x60 1x60']],
  ['LedgerlineUnrestorable', MISSING_ARCHIVE],
  ['LedgerlineNoGateway', ['up{job="gateway"}', '1x120', '0x120', 'up{job="pushgateway"} 0']],
  ['LedgerlineNoGateway', ['ledgerline_gateway_ready{job="api"}', '1x120', '1x10 stale']],
  ['LedgerlineGatewayDown', ['up{job="api",instance="a"}', '1x120', '0x120', 'ledgerline_gateway_ready{job="api",instance="b"} 1']],
  ['LedgerlineFeedStopped', ['ledgerline_feed_active', '0x3 1x117', '0x120']],
];

test('alerts refer to existing metrics', () => {
  assert.deepEqual(
    alerts.flatMap(({ expr }) => mistakesIn(expr)),
    [],
  );
});

test('each alert has a test case', () => {
  assert.deepEqual(alerts.map(({ alert }) => alert).sort(), Object.keys(CASES).sort());
});

test('each alert fires when it should, and only then', { skip: needs('promtool') }, (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'alerts-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const cases = [...Object.entries(CASES), ...FURTHER_CASES];
  // promtool evaluates all loaded rules at every step, so each case loads only its own.
  const files = cases.map(([alert, [metric, well, ill, ...steady]], at) => {
    const tests = [well, ill].map((values) => ({
      interval: '1m',
      // Adds the series of all fsyncs next to the bucket under test.
      input_series: [
        { series: metric, values },
        ...steady.map((line) => line.split(' ')).map(([series, value]) => ({ series, values: `${value}x120` })),
        ...(metric.includes('_bucket') ? ['0.5', '+Inf'] : []).map((le) => ({ series: metric.replace('0.25', le), values: '0+100x120' })),
      ],
      promql_expr_test: [
        {
          expr: `count(ALERTS{alertname="${alert}",alertstate="firing"})`,
          eval_time: '115m',
          exp_samples: values === ill ? [{ labels: '{}', value: 1 }] : [],
        },
      ],
    }));
    const [ruleFile, testFile] = [join(directory, `rules-${at}.yaml`), join(directory, `tests-${at}.yaml`)];
    const own = groups.map((group) => ({ ...group, rules: group.rules.filter((rule) => rule.alert === alert) }));
    writeFileSync(ruleFile, stringify({ groups: own }));
    writeFileSync(testFile, stringify({ rule_files: [ruleFile], evaluation_interval: '1m', tests }));
    return testFile;
  });
  execFileSync('promtool', ['check', 'rules', FILE]);
  const result = spawnSync('promtool', ['test', 'rules', ...files], { encoding: 'utf8' });
  assert.equal(result.status, 0, `${result.stdout}${result.stderr}`);
});
