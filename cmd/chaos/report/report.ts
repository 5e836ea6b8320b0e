// Writes `report.html`: one file that needs no network. Only the timeline needs JavaScript.
import { createHash } from 'node:crypto';
import { readFile, writeFile } from 'node:fs/promises';
import { timeAmount } from '../../shared/units.ts';
import { clockText } from '../../timeline/timeline-data.ts';
import { readRun } from '../record/read-run.ts';
import type { CheckResult, RunResult, Violation } from '../record/result.ts';
import { runFiles } from '../record/run-files.ts';
import { type Run, SERVICE_COUNTS } from '../record/run-record.ts';
import { type Analysis, analyze, type FaultRecovery, GAP_MS_MIN } from './analysis.ts';

const VERDICTS = {
  PASS: { style: 'passed', heading: 'Passed: every tested guarantee held' },
  FAIL: { style: 'failed', heading: 'Failed: a check found a violation' },
  INCONCLUSIVE: { style: 'inconclusive', heading: 'Inconclusive: this run proves nothing either way' },
} as const;
const STATUS_TEXTS = { passed: '✓ Passed', failed: '✗ Failed', inconclusive: '? Inconclusive', skipped: '– Not exercised' } as const;
/** A run with more faults shows one row for each kind, and the full list on request. */
const FAULT_ROWS_MAX = 30;

class Html {
  readonly text: string;

  /** `text` is trusted markup. */
  constructor(text: string) {
    this.text = text;
  }
}

type Value = Html | string | number | false | undefined | readonly Value[];

export async function writeReport(directory: string, result: RunResult): Promise<void> {
  const asset = (name: string): Promise<string> => readFile(new URL(import.meta.resolve(`#bin/${name}`)), 'utf8');
  const [script, style] = await Promise.all([asset('chaos-report.js'), asset('chaos-report-style.css')]);
  const { run, events, calls } = await readRun(directory);
  const analysis = analyze(events, calls);
  const policy = `default-src 'none'; style-src 'unsafe-inline'; script-src 'sha256-${createHash('sha256').update(script).digest('base64')}'`;
  const page = html`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="${policy}">
<title>${result.verdict}: Ledgerline chaos test, seed ${run.seed}</title>
<style>${new Html(style)}</style>
</head>
<body><main>
${headerOf(run, result, analysis)}
${result.checks.filter(({ status }) => status === 'failed' || status === 'inconclusive').map(findingOf)}
${events.length > 0 && timelineSection()}
${result.service && serviceSection(result.service)}
${checksOf(result.checks)}
${analysis.recoveries.length > 0 && faultsOf(analysis)}
<section><h2>Repeat this run</h2>
<pre>${run.command}</pre>
<p class="muted">The seed determines the faults and the operations, but not their exact timing. Run <code>ledgerline chaos check</code>
on the directory of this report to check the same history again.</p></section>
</main>
<script type="application/json" id="timeline-data">${new Html(JSON.stringify(analysis.timeline).replaceAll('<', '\\u003c'))}</script>
<script>${new Html(script)}</script>
</body>
</html>
`;
  await writeFile(runFiles(directory).report, page.text);
}

function headerOf(run: Run, result: RunResult, { start, timeline, p50Ms, p99Ms }: Analysis): Html {
  const { style, heading } = VERDICTS[result.verdict];
  const setup = [
    start > 0 && `${new Date(start).toISOString().slice(0, 16).replace('T', ' ')} UTC`,
    `${run.nodes} ${run.external === undefined ? 'local nodes' : `nodes of cluster ${run.external.cluster}`}${run.isTls ? ' with TLS' : ''}`,
    `${run.workloads.join(', ')} at ${run.rate} operations a second`,
    run.hasGateway === true && 'bank through HTTP gateways',
    run.hasArchive === true && 'with an archive',
    run.application?.service !== undefined && `${run.application.instances} × ${run.application.service}`,
    `seed ${run.seed}`,
  ];
  const figures = [
    ['Duration', timeAmount(timeline.seconds * 1000)],
    ['Faults injected', count(result.counts.faults)],
    ['Writes acknowledged', count(result.counts.acknowledged)],
    ['Longest unavailability', timeAmount(result.longestUnavailableMs)],
    ['Median latency', latencyText(p50Ms)],
    ['99th percentile', latencyText(p99Ms)],
  ];
  return html`<header class="${style}">
<p class="muted">Ledgerline ${run.version} chaos test · ${setup.filter((part) => part !== false).join(' · ')}</p>
<h1>${heading}</h1>
<p class="summary">${result.summary}</p>
<dl class="figures">${figures.map(([name, value]) => html`<div><dt>${name}</dt><dd>${value}</dd></div>`)}</dl>
</header>`;
}

function findingOf({ status, title, detail, violationCount, violations }: CheckResult): Html {
  const more = violationCount - violations.length;
  return html`<section><h2 class="${status}">${status === 'failed' ? 'Violated' : 'Not established'}: ${title}</h2>
${detail.includes('\n') ? html`<pre>${detail}</pre>` : html`<p>${detail}</p>`}
${violations.map(violationOf)}
${more > 0 && html`<p class="muted">${count(more)} more violations are not listed.</p>`}</section>`;
}

function violationOf({ anomaly, message, calls, transactions }: Violation, position: number): Html {
  return html`<details ${position === 0 && 'open'}><summary><b>${anomaly}</b>: ${message}</summary>
${calls.map((call) => html`<p class="muted">Call by ${call.client}</p><pre>${JSON.stringify(call)}</pre>`)}
${transactions.map(({ node, transaction }) => html`<p class="muted">In the log of ${node}</p><pre>${JSON.stringify(transaction)}</pre>`)}
</details>`;
}

function timelineSection(): Html {
  return html`<section><h2>Timeline</h2>
<div id="timeline"></div>
<noscript><p>The timeline needs JavaScript.</p></noscript>
<p class="muted">Drag across a chart to zoom in, and double-click to zoom out. Point at a bar for its details.</p></section>`;
}

function serviceSection(counts: NonNullable<RunResult['service']>): Html {
  const rows = Object.entries(SERVICE_COUNTS).map(
    ([name, title]) => html`<tr><td>${title}</td><td class="number">${count(counts[name] ?? 0)}</td></tr>`,
  );
  return html`<section><h2>What the service experienced</h2>
<p class="muted">Each attempt counts separately. Writes are counted only on a local cluster.</p><table><tbody>${rows}</tbody></table></section>`;
}

function checksOf(checks: readonly CheckResult[]): Html {
  const rows = checks.map(
    ({ status, title, detail }) =>
      html`<tr><th scope="row" class="${status}">${STATUS_TEXTS[status]}</th><td>${title}<span class="muted">${detail.split('\n', 1)[0]}</span></td></tr>`,
  );
  return html`<section><h2>Checks</h2><table><tbody>${rows}</tbody></table></section>`;
}

function faultsOf({ recoveries, start }: Analysis): Html {
  const measures = html`<th class="number">Unavailable</th><th class="number">Recovery</th>`;
  const rows = recoveries.map(({ fault, ...measured }) => {
    const evidence = fault.tookEffect ? fault.evidence : html`<b class="inconclusive">No effect:</b> ${fault.evidence}`;
    return html`<tr><td class="number">${clockText(Math.max(0, fault.start - start) / 1000)}</td><th scope="row">${fault.name}</th>
<td>${fault.description}<span class="muted">${evidence}</span></td>${measuresOf([{ fault, ...measured }])}</tr>`;
  });
  const every = tableOf(
    'Every fault',
    html`<th class="number">Time</th><th>Fault</th><th>What happened, and the proof</th>${measures}`,
    rows,
  );
  const kinds = [...new Set(recoveries.map(({ fault }) => fault.name))].sort().map((name) => {
    const own = recoveries.filter(({ fault }) => fault.name === name);
    return html`<tr><th scope="row">${name}</th><td class="number">${own.length}</td>${measuresOf(own)}</tr>`;
  });
  const worst = html`${tableOf('Worst case of each fault', html`<th>Fault (worst case)</th><th class="number">Injected</th>${measures}`, kinds)}
<details><summary>All ${recoveries.length} faults</summary>${every}</details>`;
  return html`<section><h2>Faults and recovery</h2>
<p class="muted">The cluster is unavailable while it acknowledges no write. Recovery is the time from the end of a fault, and of any
that accompany it, until every node has caught up and writes succeed.
${recoveries.some(({ fault }) => fault.removesQuorum) && '* This excludes the time in which the fault itself made an acknowledgement impossible.'}</p>
${recoveries.length > FAULT_ROWS_MAX ? worst : every}</section>`;
}

/** The cells with the worst outage and the worst recovery time of these faults. */
function measuresOf(recoveries: readonly FaultRecovery[]): Html {
  const gapMs = Math.max(...recoveries.map(({ longestGapMs }) => longestGapMs));
  const recoveryMs = Math.max(...recoveries.map((one) => one.recoveryMs ?? Number.POSITIVE_INFINITY));
  const mark = recoveries.some(({ fault }) => fault.removesQuorum) && '* ';
  return html`<td class="number">${mark}${gapMs === 0 ? `< ${timeAmount(GAP_MS_MIN)}` : timeAmount(gapMs)}</td><td class="number">${Number.isFinite(recoveryMs) ? timeAmount(recoveryMs) : 'not observed'}</td>`;
}

function tableOf(label: string, head: Html, rows: readonly Html[]): Html {
  return html`<div class="scroll" tabindex="0" role="group" aria-label="${label}"><table><thead><tr>${head}</tr></thead><tbody>${rows}</tbody></table></div>`;
}

function latencyText(ms: number | null): string {
  if (ms === null) return '–';
  return ms < 10 ? `${ms} ms` : timeAmount(ms);
}

function count(value: number): string {
  return value.toLocaleString('en-US');
}

/** A template tag that escapes every value, so that account names and command output stay text. */
function html(parts: TemplateStringsArray, ...values: readonly Value[]): Html {
  return new Html(parts.reduce((text, part, at) => text + markupOf(values[at - 1]) + part));
}

function markupOf(value: Value): string {
  if (value instanceof Html) return value.text;
  if (value === undefined || value === false) return '';
  if (typeof value === 'object') return value.map(markupOf).join('');
  return String(value).replace(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`);
}
