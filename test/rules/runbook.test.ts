// Every alert links to its own section of the runbook, which has its meaning, what to check and what to do.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { anchorOf } from '../support/page.ts';
import { read } from './repository.ts';

const RUNBOOK = read('docs/operating/runbook.md');
/** The chart's template is not valid YAML, so both files are searched as text. */
const RULES = ['deploy/monitoring/alerts.yaml', 'deploy/chart/templates/monitoring.yaml'].map(read).join('\n');

function problemsIn({ rules = RULES, runbook = RUNBOOK }): string[] {
  // Numbered steps belong to the section above them.
  const sections = runbook.split(/^##+ (?!\d)/m).map((text) => ({
    text,
    anchor: anchorOf(text.slice(0, text.indexOf('\n'))),
    alert: /^.*\n\n`(Ledgerline\w+)`: \S/.exec(text)?.[1],
  }));
  const links = rules
    .split('- alert: ')
    .slice(1)
    .map((rule) => ({
      alert: rule.slice(0, rule.indexOf('\n')),
      anchor: /description: .* docs\/operating\/runbook\.md#([\w-]+)"/.exec(rule)?.[1],
    }));
  const broken = links.flatMap(({ alert, anchor }) => {
    const section = sections.find((one) => one.anchor === anchor);
    if (section === undefined) return `${alert} links to no section`;
    if (section.alert !== alert) return `#${anchor} does not explain ${alert}`;
    return ['**Check**', '**Action:**'].filter((part) => !section.text.includes(`\n${part} `)).map((part) => `#${anchor} lacks ${part}`);
  });
  const obsolete = sections.filter(({ alert }) => alert !== undefined && !links.some((link) => link.alert === alert));
  return [...broken, ...obsolete.map(({ alert }) => `${alert} is not an alert`)];
}

test('every alert links to its own procedure in the runbook', () => {
  assert.deepEqual(problemsIn({}), []);
});

test('planted faults in the links and the procedures are found', () => {
  const planted = [
    [{ rules: RULES.replace('#nothing-commits', '') }, 'LedgerlineNothingCommits links to no section'],
    [{ rules: RULES.replace('#nothing-commits', '#no-quorum') }, '#no-quorum does not explain LedgerlineNothingCommits'],
    [{ rules: RULES.replace('- alert: LedgerlineNoLeader', '') }, 'LedgerlineNoLeader is not an alert'],
    [{ runbook: RUNBOOK.replace('# A CronJob failed', '# Renamed') }, 'LedgerlineCronJobFailed links to no section'],
    [{ runbook: RUNBOOK.replace('**Check**', '') }, '#no-quorum lacks **Check**'],
    [{ runbook: RUNBOOK.replace('**Action:**', '') }, '#no-quorum lacks **Action:**'],
  ] as const;
  for (const [texts, problem] of planted) assert.deepEqual(problemsIn(texts), [problem]);
});
