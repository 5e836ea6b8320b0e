// Checks which alerts a cluster raises. It scrapes the nodes as Prometheus does, and promtool evaluates which rules of
// deploy/monitoring fire if the metrics stay constant. The process tests inject the faults.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import type { TestContext } from 'node:test';
import { parse, stringify } from 'yaml';
import type { DevCluster } from '../../cmd/testkit/dev-cluster.ts';
import { needs } from './prerequisites.ts';
import { until } from './processes.ts';

const RULES = resolve('deploy/monitoring/alerts.yaml');
/** The rule evaluation interval. It equals the lookback window of Prometheus, the longest in which a sample counts. */
const STEP_MINUTES = 5;
/** Covers more than the longest `for` duration of any alert. */
const STEPS = 20;
/** The scrape timeout. */
const SCRAPE_MS = 10_000;
/** These alerts depend on the load of the machine, not on the injected fault. */
const IGNORED = 'LedgerlineElections|LedgerlineSlowDisk';
const rules = readFileSync(RULES, 'utf8');

interface Sample {
  readonly series: string;
  readonly value: string;
}

interface Series {
  readonly series: string;
  /** In promtool's series notation. */
  readonly values: string;
}

/** Stands in for the Prometheus server of one cluster. */
export class Alerts {
  readonly #cluster: DevCluster;
  /** The counter values at the previous check. Only increases since then can raise an alert. */
  #counted = new Map<string, string>();

  constructor(cluster: DevCluster) {
    this.#cluster = cluster;
  }

  /** Records a baseline, so that earlier events raise no alert in later checks. */
  async recordBaseline(): Promise<void> {
    this.#counted = new Map((await this.#scrape()).map(({ series, value }) => [series, value]));
  }

  /**
   * Waits in a subtest until exactly these alerts fire, because some metrics lag behind the event. Nodes without a
   * metrics port are not scraped.
   */
  async fire(context: TestContext, ...alerts: readonly string[]): Promise<void> {
    await context.test(`alerts fire: ${alerts.join(', ')}`, { skip: needs('promtool') }, () => this.#waitFor(alerts));
  }

  async #waitFor(alerts: readonly string[]): Promise<void> {
    let mismatch = '';
    const matches = async () => {
      const samples = await this.#scrape();
      mismatch = await differences(
        samples.map(({ series, value }) => ({ series, values: `${this.#before(series, value)} ${value}x${STEPS}` })),
        alerts,
      );
      return mismatch === '';
    };
    await until(`alerts fire: ${alerts.join(', ')}`, matches).catch((error: unknown) => assert.fail(`${String(error)}\n${mismatch}`));
    await this.recordBaseline();
  }

  async #scrape(): Promise<Sample[]> {
    return (await Promise.all(this.#cluster.ids().map((id) => scrape(this.#cluster, id)))).flat();
  }

  /** The previous value of a series. Counters start at 0 when a node starts. */
  #before(series: string, value: string): string {
    return /^\w+_total\{/.test(series) ? (this.#counted.get(series) ?? '0') : value;
  }
}

/** The host:port of the node's metrics, or `undefined` if it was started without `hasMetrics`. */
export async function metricsAddress(cluster: DevCluster, id: string): Promise<string | undefined> {
  const { metrics } = parse(await readFile(cluster.configFile(id), 'utf8')) as { readonly metrics?: { readonly listen: number } };
  return metrics === undefined ? undefined : `127.0.0.1:${metrics.listen}`;
}

/** Scrapes a node, and keeps the series that the rules refer to. */
async function scrape(cluster: DevCluster, id: string): Promise<Sample[]> {
  const address = await metricsAddress(cluster, id);
  if (address === undefined) return [];
  const target = `job="ledgerline",instance="${id}"`;
  const text = await fetch(`http://${address}/metrics`, { signal: AbortSignal.timeout(SCRAPE_MS) }).then(
    (answer) => answer.text(),
    () => '',
  );
  const samples = [...text.matchAll(/^(ledgerline_\w+)\{(.*)\} (\S+)$/gm)].filter(([, name = '']) => rules.includes(name));
  return [
    { series: `up{${target}}`, value: text === '' ? '0' : '1' },
    ...samples.map(([, name, labels, value = '']) => ({ series: `${name}{${labels},${target}}`, value })),
  ];
}

/** Returns promtool's output if the firing alerts differ from `alerts`, and otherwise an empty string. */
async function differences(series: readonly Series[], alerts: readonly string[]): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), 'ledgerline-alerts-'));
  try {
    const expected = {
      expr: `group by (alertname) (last_over_time(ALERTS{alertstate="firing",alertname!~"${IGNORED}"}[1d]))`,
      eval_time: `${STEPS * STEP_MINUTES}m`,
      exp_samples: alerts.map((alertname) => ({ labels: `{alertname="${alertname}"}`, value: 1 })),
    };
    const interval = `${STEP_MINUTES}m`;
    const tests = [{ interval, input_series: series, promql_expr_test: [expected] }];
    const file = join(directory, 'tests.yaml');
    await writeFile(file, stringify({ rule_files: [RULES], evaluation_interval: interval, tests }));
    return await new Promise((done) => {
      execFile('promtool', ['test', 'rules', file], (error, out, err) => {
        done(error === null ? '' : `${error.message}\n${out}${err}`);
      });
    });
  } finally {
    await rm(directory, { recursive: true });
  }
}
