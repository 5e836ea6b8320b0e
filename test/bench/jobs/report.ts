// Summarizes the rounds of a row as lines of a table, one for each figure.
import type { Findings } from '../findings.ts';
import { figure } from '../markdown-table.ts';
import { median } from '../measure.ts';
import { ratioOf } from '../ratios.ts';
import type { Figures } from './job.ts';

export const OWN = 'Ledgerline';

/** `others` are the systems that this build is compared with. */
export function headings(others: readonly string[]): string[] {
  return ['row', OWN, ...others.flatMap((system) => [system, 'ratio', 'single rounds'])];
}

/** `rounds` has an entry for each system that ran the row. A ratio is this build's figure over that of the other. */
export function summarize(
  row: string,
  rounds: ReadonlyMap<string, readonly Figures[]>,
  others: readonly string[],
  findings: Findings,
): string[][] {
  return Object.keys(rounds.get(OWN)?.[0] ?? {}).map((unit) => {
    const valuesOf = (system: string) => (rounds.get(system) ?? []).map((figures) => figures[unit] as number);
    const medianCell = (system: string): string => {
      findings.add(`${row}: ${system}`, median(valuesOf(system)), unit);
      return figure(median(valuesOf(system)));
    };
    const comparison = (system: string): string[] => {
      if (!rounds.has(system)) return ['-', '-', '-'];
      const ratio = ratioOf({ own: valuesOf(OWN), other: valuesOf(system) });
      findings.add(`${row}, ${unit}: ${OWN} / ${system}`, ratio.median, 'ratio');
      return [medianCell(system), ratio.median.toFixed(2), ratio.range];
    };
    return [`${row}, ${unit}`, medianCell(OWN), ...others.flatMap(comparison)];
  });
}
