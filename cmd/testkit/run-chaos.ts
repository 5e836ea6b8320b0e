// Implements `runChaos`: translates the options into the flags of `ledgerline chaos run`, which validates them, and
// runs that command as a child process.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { LedgerlineError } from '@ledgerline/client';
import { OPTION_NAMES } from '@ledgerline/client/internal';
import type * as api from '@ledgerline/client/testing';
import { EXIT } from '../shared/exit.ts';
import { commandOf, serveFunctions } from './chaos-functions.ts';
import { commandPath } from './dev-process.ts';
import { checkNames } from './options.ts';

/** The number of trailing characters of stderr to keep, for the error of a run without a verdict. */
const STDERR_TAIL_MAX = 8_000;

export const runChaos: typeof api.runChaos = async (options = {}) => {
  const { cwd, env, signal, ...settings } = options;
  const words = [commandPath('runChaos'), 'chaos', 'run', '--output=json', ...flagsOf(settings)];
  const functions = await serveFunctions(options);
  try {
    checkNotAborted(signal);
    // The run watches the IPC channel, and stops if this process exits.
    const child = spawn(process.execPath, words, {
      cwd,
      env: { ...process.env, ...env, ...functions.environment },
      stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
    });
    let [stdout, stderr] = ['', ''];
    child.stdout?.setEncoding('utf8').on('data', (text: string) => {
      stdout += text;
    });
    child.stderr?.setEncoding('utf8').on('data', (text: string) => {
      stderr = (stderr + text).slice(-STDERR_TAIL_MAX);
    });
    const interrupt = (): void => void child.kill('SIGTERM');
    signal?.addEventListener('abort', interrupt);
    const [status] = await once(child, 'close')
      .catch((cause: unknown) => {
        throw new LedgerlineError('INVALID', `the run cannot be started in ${cwd ?? process.cwd()}: ${cause}`, { cause });
      })
      .finally(() => signal?.removeEventListener('abort', interrupt));
    checkNotAborted(signal);
    if (stdout.trim() === '') throw errorOf(status, stderr);
    return JSON.parse(stdout) as api.ChaosResult;
  } finally {
    await functions.close();
  }
};

function flagsOf(settings: Omit<api.ChaosOptions, 'cwd' | 'env' | 'signal'>): string[] {
  const { durationMs, maxUnavailableMs, faults, workloads, uniqueTags, tls, gateway, archive, load, check, ...others } = settings;
  const { seed, rate, nodes, partitions, out, service, instances, resubmit, grants = [], url, commands, confirm, ...unknown } = others;
  const [misspelled] = Object.keys(unknown);
  if (misspelled !== undefined) throw new LedgerlineError('INVALID', `runChaos has no option '${misspelled}'`);
  if (!Array.isArray(grants)) throw new LedgerlineError('INVALID', 'runChaos: `grants` must be a list');
  const files = typeof tls === 'object' ? tls : undefined;
  checkNames('tls', files, OPTION_NAMES.tls);
  const flags = {
    ...{ seed, rate, nodes, partitions, out, service, instances, resubmit, url, commands, confirm },
    duration: durationMs === undefined ? undefined : `${durationMs}ms`,
    'max-unavailable': maxUnavailableMs === undefined ? undefined : `${maxUnavailableMs}ms`,
    faults: faults?.length === 0 ? 'none' : faults,
    workload: workloads,
    'unique-tag': uniqueTags?.length === 0 ? undefined : uniqueTags,
    load: commandOf('load', load),
    check: commandOf('check', check),
    'tls-ca': files?.ca,
    'tls-certificate': files?.certificate,
    'tls-key': files?.key,
    'tls-passphrase-file': files?.passphraseFile,
  };
  // A list is converted to a comma-separated string.
  const words = Object.entries(flags).flatMap(([name, value]) => (value === undefined ? [] : [`--${name}`, `${value}`]));
  const switches = Object.entries({ archive, gateway, tls }).flatMap(([name, value]) => (value === true ? [`--${name}`] : []));
  return [...words, ...grants.flatMap((grant) => ['--grant', JSON.stringify(grant)]), ...switches];
}

function checkNotAborted(signal: AbortSignal | undefined): void {
  if (signal?.aborted === true) throw new LedgerlineError('ABORTED', 'the chaos run was interrupted', { cause: signal.reason });
}

/** The command prints its error as the last line of stderr, in JSON. */
function errorOf(status: number | null, stderr: string): LedgerlineError {
  const line = stderr.split('\n').findLast((one) => one.startsWith('{"error":'));
  const { message = stderr.trim(), hint } = line === undefined ? {} : (JSON.parse(line).error as { message?: string; hint?: string });
  if (status === EXIT.usage) return new LedgerlineError('INVALID', message, { hint });
  return new LedgerlineError('UNREACHABLE', `the chaos run ended without a verdict: ${message}`, { hint: hint || undefined });
}
