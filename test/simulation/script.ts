// A history stored as a file: the plan, the seed, and the timed actions of the nemesis. A failing seed is shrunk to
// such a script, which is kept as a test (scripts/*.json).
import { readFileSync } from 'node:fs';
import { Random } from '../../cmd/shared/random.ts';
import type { Action } from './actions.ts';
import { type FaultKind, type MembershipPlan, makePlan, type Plan } from './plan.ts';
import type { ViolationKind } from './violation.ts';

export interface Script {
  /** A human-readable description of the failure. */
  readonly story: string;
  /** The seed for the network, disks, clients and nodes. */
  readonly seed: number;
  /** Whether buffers and windows are small, as they are for even seeds. */
  readonly limits: Limits;
  readonly beyond: boolean;
  /** The duration of the fault phase. */
  readonly faultsMs: number;
  readonly plan: Plan;
  readonly actions: readonly Action[];
  /** The planted bug with which it fails, or `undefined` for a real bug that has been fixed. */
  readonly bug: string | undefined;
  readonly violation: ViolationKind;
  /** The events that led to the violation, one per line. Informational only. */
  readonly steps: readonly string[];
}

export type Limits = 'usual' | 'small';

/** Serializes a script in the style of the repository's formatter. */
export function scriptText({ actions, steps, plan, ...rest }: Script): string {
  const { faults, ...shape } = plan;
  return `${format({ ...rest, plan: { ...shape, faults: [...faults] }, actions, steps }, '', '')}\n`;
}

const LINE_WIDTH = 140;

/** Uses one line if the value and a comma fit after `name`. The top-level object never fits. */
function format(value: unknown, indent: string, name: string): string {
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  const fields = Object.entries(value).filter(([, field]) => field !== undefined);
  const [open, close] = Array.isArray(value) ? ['[', ']'] : ['{', '}'];
  const label = (key: string) => (Array.isArray(value) ? '' : `${JSON.stringify(key)}: `);
  if (fields.length === 0) return open + close;
  const pad = Array.isArray(value) ? '' : ' ';
  const inline = `${open}${pad}${fields.map(([key, field]) => label(key) + format(field, '', '')).join(', ')}${pad}${close}`;
  if (!inline.includes('\n') && indent.length + name.length + inline.length + 1 <= LINE_WIDTH) return inline;
  const inner = `${indent}  `;
  const lines = fields.map(([key, field]) => `${inner}${label(key)}${format(field, inner, label(key))}`);
  return `${open}\n${lines.join(',\n')}\n${indent}${close}`;
}

/** The JSON form of a script. */
type WrittenScript = Omit<Script, 'plan' | 'bug'> & {
  readonly bug?: string;
  readonly plan: Omit<Plan, 'faults' | 'acknowledge' | 'membership'> & {
    readonly faults: readonly FaultKind[];
    readonly acknowledge?: 'received';
    readonly membership?: MembershipPlan;
  };
};

/** Plan settings that an old script lacks are derived from its seed. */
export function parseScript(text: string): Script {
  const { plan, bug, ...rest } = JSON.parse(text) as WrittenScript;
  const today = makePlan(new Random(rest.seed).fork('plan'));
  return {
    ...rest,
    bug,
    plan: { ...today, ...plan, acknowledge: plan.acknowledge, membership: plan.membership, faults: new Set(plan.faults) },
  };
}

export function readScript(path: string): Script {
  return parseScript(readFileSync(path, 'utf8'));
}
