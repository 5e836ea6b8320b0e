// Compares two systems that took turns. Each ratio is taken within one round, so a slow change of the machine's speed
// cancels out.
import { median } from './measure.ts';

export interface Ratio {
  readonly median: number;
  /** Such as `0.95 to 1.10`. */
  readonly range: string;
}

/** Both lists have one figure for each round. */
export function ratioOf({ own, other }: Readonly<Record<'own' | 'other', readonly number[]>>): Ratio {
  const ratios = own.map((value, at) => value / (other[at] as number));
  return { median: median(ratios), range: `${Math.min(...ratios).toFixed(2)} to ${Math.max(...ratios).toFixed(2)}` };
}
