// The handlers of `ledgerline chaos`. Exit code 1 is reserved for the verdict FAIL, so every error except a usage error
// exits with 9.
import { FAULTS } from '../../chaos/faults/catalog.ts';
import { type ChaosSettings, isDefault, REQUIREMENTS, selectFaults } from '../../chaos/plan.ts';
import { readRunFile } from '../../chaos/record/read-run.ts';
import type { CheckResult, RunResult, Violation } from '../../chaos/record/result.ts';
import { runFiles } from '../../chaos/record/run-files.ts';
import { judgeRun, runChaos } from '../../chaos/run.ts';
import { localControls } from '../../chaos/targets/local-target.ts';
import { CommandError, describeError, EXIT, type ExitCode } from '../../shared/exit.ts';
import { parentGone } from '../../shared/parent-gone.ts';
import { pathOf } from '../../shared/paths.ts';
import type { ClientFlags } from '../common/client-settings.ts';
import { type Context, rendererOf } from '../common/context.ts';
import type { Renderer } from '../common/render.ts';
import type { RunFlags } from './chaos-commands.ts';
import { createRunDirectory, parseRunFlags } from './chaos-settings.ts';
import { prepareStaging } from './staging.ts';
import { StatusLine } from './status-line.ts';

const EXIT_OF_VERDICT = { PASS: EXIT.ok, FAIL: EXIT.failed, INCONCLUSIVE: EXIT.inconclusive } as const;

type CommonFlags = ClientFlags & Pick<RunFlags, 'confirm' | 'commands'> & { readonly out?: string | undefined };

const MARKS = { passed: 'ok', failed: 'FAILED', inconclusive: 'UNSURE', skipped: 'skipped' } as const;
const INDENT = ' '.repeat(11);
/** Longer lines are truncated. The report contains the full call or transaction. */
const EVIDENCE_COLUMNS_MAX = 240;

export function runCommand(flags: RunFlags & CommonFlags, context: Context): Promise<ExitCode> {
  return withErrorsAsInconclusive(() => execute(parseRunFlags(flags), flags, context));
}

export function replayCommand(flags: CommonFlags & { readonly directory: string }, context: Context): Promise<ExitCode> {
  return withErrorsAsInconclusive(async () => {
    const run = readRunFile(pathOf(flags.directory));
    rendererOf(flags, context).note(`replaying: ${run.command}`);
    return execute(run, { ...flags, url: run.external?.url, commands: run.external?.commandsFile }, context);
  });
}

export function checkCommand(flags: ClientFlags & { readonly directory: string }, context: Context): Promise<ExitCode> {
  return withErrorsAsInconclusive(async () => {
    const render = rendererOf(flags, context);
    const directory = pathOf(flags.directory);
    return print(await judgeRun(directory), directory, render);
  });
}

export function faultsCommand(flags: ClientFlags, context: Context): ExitCode {
  const faults = FAULTS.map((fault) => {
    const needs = fault.needs
      .filter((need) => ['volumes', 'service', 'gateway', 'archive'].includes(need))
      .map((need) => REQUIREMENTS[need]);
    return { name: fault.name, summary: fault.summary, proof: fault.proof, default: isDefault(fault), needs };
  });
  const describe = ({ name, summary, proof, needs }: (typeof faults)[number]): string =>
    `${name}${needs.length > 0 ? ` (needs ${needs.join(' and ')})` : ''}\n  ${summary}\n  Proof: ${proof}`;
  const records = rendererOf(flags, context).records();
  for (const fault of faults) records.record(JSON.stringify(fault), () => describe(fault).split('\n'));
  records.end();
  return EXIT.ok;
}

async function execute(settings: ChaosSettings, flags: CommonFlags, context: Context): Promise<ExitCode> {
  const render = rendererOf(flags, context);
  const { url } = flags;
  if (url === undefined) selectFaults(settings, localControls());
  const options = url === undefined ? settings : await prepareStaging(settings, { ...flags, url }, context);
  const directory = createRunDirectory(flags.out, settings.seed);
  const status = new StatusLine(context, settings.durationMs);
  status.print(`seed ${settings.seed}, files in ${directory}`);
  // A bug in the run must not leave the cluster broken, or exit with the code of FAIL.
  const crash = new AbortController();
  const onCrash = (error: unknown): void => crash.abort(error);
  const onInterrupt = (): void => status.print('interrupted: healing the cluster; a second Ctrl-C exits without healing it');
  process.on('uncaughtException', onCrash);
  context.signal.addEventListener('abort', onInterrupt);
  let result: RunResult;
  try {
    // `runChaos` of the SDK opens an IPC channel, so that the run stops with the test that started it.
    const signal = AbortSignal.any([context.signal, crash.signal, ...(process.send === undefined ? [] : [parentGone()])]);
    result = await runChaos({ ...options, directory, observer: status, signal });
  } finally {
    context.signal.removeEventListener('abort', onInterrupt);
    process.off('uncaughtException', onCrash);
    status.close();
  }
  return print(result, directory, render);
}

function print(result: RunResult, directory: string, render: Renderer): ExitCode {
  const { seed, command } = readRunFile(directory);
  const document = { ...result, seed, directory, report: runFiles(directory).report, command };
  render.jsonDocument(JSON.stringify(document), () => resultText(document));
  return EXIT_OF_VERDICT[result.verdict];
}

async function withErrorsAsInconclusive(command: () => Promise<ExitCode>): Promise<ExitCode> {
  try {
    return await command();
  } catch (cause) {
    const { code, message, hint, exit } = describeError(cause);
    throw new CommandError(message, { code, hint, cause, exit: exit === EXIT.usage ? exit : EXIT.inconclusive });
  }
}

/** Formats the result of a run for a terminal. */
function resultText(result: RunResult & { readonly report: string; readonly command: string }): string {
  return [
    '',
    ...result.checks.filter(({ status }) => status !== 'skipped').flatMap(checkLines),
    '',
    `VERDICT ${result.verdict}: ${result.summary}`,
    `  report  ${result.report}`,
    `  repeat  ${result.command}`,
  ].join('\n');
}

function checkLines({ status, title, detail, violations }: CheckResult): string[] {
  const details = detail === '' ? [] : detail.split('\n').map((line) => `${INDENT}${line}`);
  return [`  ${MARKS[status].padEnd(9)}${title}`, ...details, ...violations.slice(0, 1).flatMap(violationLines)];
}

function violationLines({ anomaly, message, calls, transactions }: Violation): string[] {
  const evidence = [
    ...calls.map((call) => `call: ${JSON.stringify(call)}`),
    ...transactions.map(({ node, transaction }) => `log of ${node}: ${JSON.stringify(transaction)}`),
  ];
  const shortened = evidence.map((line) => (line.length > EVIDENCE_COLUMNS_MAX ? `${line.slice(0, EVIDENCE_COLUMNS_MAX)}…` : line));
  return [`${INDENT}${anomaly}: ${message}`, ...shortened.map((line) => `${INDENT}  ${line}`)];
}
