// Runs the tools and programs of a client's language.
import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { cp, readFile, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { type CleanupScope, MAIN, temporaryDirectory } from '../../support/processes.ts';
import type { ClientBug, Command, Language, Project } from './language.ts';

/** Long enough for a build with an empty cache on a loaded machine. */
const TOOL_MS = 900_000;
const OUTPUT_BYTES_MAX = 2 ** 26;
const BUILD_OUTPUTS = ['__pycache__', '.mypy_cache', '.ruff_cache', 'dist', 'target'];

interface RunOptions {
  readonly cwd?: string;
  /** Added to the environment of this process. */
  readonly env?: NodeJS.ProcessEnv;
}

/** Returns the standard output, or throws with all output. A `TestLedger` starts the program of this checkout. */
export function run([program, ...args]: Command, { cwd, env }: RunOptions = {}): Promise<string> {
  const options = { cwd, env: { ...process.env, LEDGERLINE_BIN: MAIN, ...env }, timeout: TOOL_MS, maxBuffer: OUTPUT_BYTES_MAX };
  return new Promise((resolve, reject) => {
    execFile(program, args, options, (error, stdout) => (error ? reject(new Error(`${error.message}\n${stdout}`)) : resolve(stdout)));
  });
}

/** Starts a program that exchanges lines. Its `lines` end when it exits. Cleanup kills it. */
export function startProgram(scope: CleanupScope, [program, ...args]: Command) {
  const child = spawn(program, args, { stdio: ['pipe', 'pipe', 'inherit'] });
  const closed = new Promise((resolve) => child.once('close', resolve));
  child.stdin.on('error', () => undefined);
  scope.after(async () => {
    child.stdin.end();
    child.kill('SIGKILL');
    await closed;
  });
  return { pid: child.pid, lines: linesOf(child.stdout.setEncoding('utf8')), send: (line: string) => void child.stdin.write(`${line}\n`) };
}

/** Some versions of `node:readline` also split at U+2028, which JSON allows in a string. */
async function* linesOf(chunks: AsyncIterable<string>): AsyncGenerator<string, undefined> {
  let rest = '';
  for await (const chunk of chunks) {
    const lines = (rest + chunk).split('\n');
    rest = lines.pop() ?? '';
    yield* lines;
  }
}

export async function copySource(scope: CleanupScope, { name }: Language): Promise<string> {
  const source = await temporaryDirectory(scope);
  await cp(join('client-sdk', name), source, { recursive: true, filter: (path) => !BUILD_OUTPUTS.includes(basename(path)) });
  return source;
}

/** Installs the client of a released commit in an empty project. */
export async function installReleased(scope: CleanupScope, language: Language, commit: string): Promise<Project> {
  const source = await temporaryDirectory(scope);
  const archive = join(await temporaryDirectory(scope), 'client.tar');
  await run(['git', 'archive', '-o', archive, `${commit}:client-sdk/${language.name}`]);
  await run(['tar', '-xf', archive, '-C', source]);
  return language.install(source, await temporaryDirectory(scope));
}

/** Packages the client, with the bug if there is one, and installs it in an empty project. */
export async function install(scope: CleanupScope, language: Language, bug?: Omit<ClientBug, 'scenario'>): Promise<Project> {
  const source = await copySource(scope, language);
  if (bug !== undefined) {
    const parts = (await readFile(join(source, bug.file), 'utf8')).split(bug.correct);
    assert.equal(parts.length, 2, `the text of ${bug.name} must occur once in ${bug.file}`);
    await writeFile(join(source, bug.file), parts.join(bug.planted));
  }
  return language.install(source, await temporaryDirectory(scope));
}
