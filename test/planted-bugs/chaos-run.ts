// Runs `ledgerline chaos run` with a planted bug, as a user would, and determines whether the run detected the bug.
import { execFile } from 'node:child_process';
import type { RunResult } from '../../cmd/chaos/record/result.ts';
import { EXIT } from '../../cmd/shared/exit.ts';
import type { PlantedBug } from './bank.ts';
import type { ChaosFlags } from './bug.ts';
import { withBuggyCommand } from './plant.ts';

/**
 * The runs use the default faults, but are short and light, so that they also finish in time on a loaded machine. Only
 * a few faults fit into such a run, so a bug that needs a particular one has a seed that schedules it early.
 */
const USUAL_FLAGS: ChaosFlags = { seed: '1', duration: '8s', rate: '100', 'max-unavailable': '30s' };
/** Only a hung run reaches this. Its nodes exit with it. */
const RUN_MS_MAX = 480_000;
const OUTPUT_BYTES_MAX = 64 * 1024 * 1024;

export interface ChaosOutcome {
  /** The anomaly of the bug's entry that the run reported, with the verdict FAIL. `undefined` if the bug escaped. */
  readonly anomaly: string | undefined;
  /** Every anomaly that the run reported. */
  readonly anomalies: readonly string[];
  /** The summary of the run, or its error output. */
  readonly summary: string;
  /** From the start of the command to its exit. */
  readonly elapsedMs: number;
}

/** `directory` receives the files of the run, and must be new or empty. */
export function runChaosWith(bug: PlantedBug<'chaos'>, directory: string, overrides: ChaosFlags = {}): Promise<ChaosOutcome> {
  const { chaos } = bug;
  const flags = Object.entries({ ...USUAL_FLAGS, ...chaos.flags, ...overrides, out: directory, output: 'json' });
  return withBuggyCommand(bug, async (program) => {
    const startedAt = performance.now();
    const { code, out, err } = await execute([
      program,
      'chaos',
      'run',
      ...flags.flatMap(([name, value]) => (value === true ? [`--${name}`] : [`--${name}`, value])),
    ]);
    const elapsedMs = performance.now() - startedAt;
    if (out === '') return { anomaly: undefined, anomalies: [], summary: `The run ended without a result: ${err}`, elapsedMs };
    const { verdict, summary, checks } = JSON.parse(out) as RunResult;
    const anomalies = [...new Set(checks.flatMap(({ violations }) => violations.map(({ anomaly }) => anomaly)))];
    const hasFailed = verdict === 'FAIL' && code === EXIT.failed;
    return { anomaly: chaos.anomalies.find((expected) => hasFailed && anomalies.includes(expected)), anomalies, summary, elapsedMs };
  });
}

function execute(args: readonly string[]): Promise<{ readonly code: number | null; readonly out: string; readonly err: string }> {
  // Without the caller's `LEDGERLINE_*` variables.
  const options = { env: { PATH: process.env.PATH }, timeout: RUN_MS_MAX, killSignal: 'SIGKILL', maxBuffer: OUTPUT_BYTES_MAX } as const;
  return new Promise((resolve) => {
    const child = execFile(process.execPath, args, options, (_error, out, err) => resolve({ code: child.exitCode, out, err }));
  });
}
