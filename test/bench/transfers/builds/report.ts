// Summarizes the rounds of two builds as a row of a table.
import type { Findings } from '../../findings.ts';
import { figure } from '../../markdown-table.ts';
import { median, whole } from '../../measure.ts';
import { ratioOf } from '../../ratios.ts';
import type { Round } from '../driver.ts';

const COSTS = [
  { field: 'p50Ms', what: 'p50', unit: 'ms' },
  { field: 'p99Ms', what: 'p99', unit: 'ms' },
  { field: 'mainThreadMicroseconds', what: 'main thread', unit: 'µs' },
  { field: 'serversMicroseconds', what: 'server CPU', unit: 'µs' },
  { field: 'clientMicroseconds', what: 'client CPU', unit: 'µs' },
] as const;

export const HEADINGS = [
  'row',
  'own, a second',
  'other',
  'ratio',
  'single rounds',
  ...COSTS.map(({ what, unit }) => `${what}, ${unit}`),
  'nodes, MiB',
];

export interface Measured {
  readonly rounds: readonly Round[];
  readonly residentMiB: number;
}

/** A row without rounds has the ratio of the resident memory. */
export function summarize(name: string, { own, other }: Readonly<Record<'own' | 'other', Measured>>, findings: Findings): string[] {
  const both = (what: string, unit: string, of: (side: Measured) => number): number[] => {
    findings.add(`${name}: ${what}, own build`, of(own), unit);
    findings.add(`${name}: ${what}, other build`, of(other), unit);
    return [of(own), of(other)];
  };
  const medianOf = (field: keyof Round) => (side: Measured) => median(side.rounds.map((round) => round[field]));
  const memory = both('resident memory', 'MiB', (side) => side.residentMiB)
    .map(whole)
    .join(' / ');
  const compare = (field: keyof Round) =>
    ratioOf({ own: own.rounds.map((round) => round[field]), other: other.rounds.map((round) => round[field]) });
  const rates = compare('perSecond');
  const ratio = own.rounds.length === 0 ? own.residentMiB / other.residentMiB : rates.median;
  findings.add(name, ratio, 'ratio');
  if (own.rounds.length === 0) return [name, '-', '-', ratio.toFixed(2), '-', ...COSTS.map(() => '-'), memory];
  return [
    name,
    ...both('rate', '1/s', medianOf('perSecond')).map(whole),
    ratio.toFixed(2),
    rates.range,
    ...COSTS.map(({ field, what, unit }) => {
      const costRatio = compare(field).median;
      findings.add(`${name}: ${what}`, costRatio, 'ratio');
      return `${both(what, unit, medianOf(field)).map(figure).join(' / ')} (${costRatio.toFixed(2)})`;
    }),
    memory,
  ];
}
