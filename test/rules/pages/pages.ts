// The pages that contain a section generated from the code. `make pages` runs this file to update them, and
// pages.test.ts fails if one is out of date.
import { readFileSync, writeFileSync } from 'node:fs';
import { anomalyReference } from './anomalies.ts';
import { cliReference } from './cli.ts';
import { configurationReference } from './configuration.ts';
import { errorReference } from './errors.ts';
import { httpReference } from './http.ts';
import { mirrorReference } from './mirror.ts';
import { auditReference, logEventReference, metricReference } from './monitoring.ts';
import { sdkReference } from './sdk.ts';

const BEGIN = '<!-- Written by `make pages` -->\n';
const END = '<!-- End -->\n';

export const PAGES: Readonly<Record<string, () => string>> = {
  'docs/reference/audit-log.md': auditReference,
  'docs/reference/log-events.md': logEventReference,
  'docs/reference/metrics.md': metricReference,
  'docs/reference/chaos.md': anomalyReference,
  'docs/reference/cli.md': cliReference,
  'docs/reference/configuration.md': configurationReference,
  'docs/reference/errors.md': errorReference,
  'docs/reference/http.md': httpReference,
  'docs/reference/mirror.md': mirrorReference,
  'docs/reference/sdk.md': sdkReference,
};

/** Replaces the generated section of a page, and keeps the text around it. */
export function withSection(page: string, section: string): string {
  const from = page.indexOf(BEGIN);
  const to = page.indexOf(END);
  if (from < 0 || to < from) throw new Error(`a generated page needs the lines ${BEGIN}and ${END}`);
  return `${page.slice(0, from)}${BEGIN}\n${section}\n\n${page.slice(to)}`;
}

if (process.argv[1] === import.meta.filename)
  for (const [path, generate] of Object.entries(PAGES)) writeFileSync(path, withSection(readFileSync(path, 'utf8'), generate()));
