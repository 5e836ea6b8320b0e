// Plants a bug in a private copy of the built code, which includes the checkers. Unchanged files are hard links to the
// build, and must not be written. Each test run plants many bugs, and copying would cost ten times as much.
import { linkSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build, type Plugin } from 'esbuild';
import type { Limits } from '../simulation/script.ts';
import { type Outcome, SeedProcess } from '../simulation/seed-process.ts';
import type { PlantedBug } from './bank.ts';
import type { Bug, Change } from './bug.ts';

/** The root directory of this build. */
const BUILD = fileURLToPath(new URL('../../', import.meta.url));
/** The copies are inside the project, so that packages resolve. */
const COPIES = fileURLToPath(new URL('../../../build-bank/', import.meta.url));
/** The SDK is built into its own package, next to the root of the build. */
const SDK = '../client-sdk/';
const COPIED = ['cmd/shared', 'consensus', 'log', 'rpc', 'test/simulation', 'test/support'];

/** The core's own assertions would stop a node before the checker under test could see the bug. */
const NO_ASSERTIONS: Change = {
  file: 'consensus/vocabulary/assert.js',
  find: 'if (!condition)',
  replace: 'if (condition === undefined)',
};

/** Like an assertion, this check stops a node that has committed a key twice, when it writes its next snapshot. */
const NO_KEY_ORDER_CHECK: Change = {
  file: 'consensus/vocabulary/key-rows.js',
  find: 'export function isAscending(rows, after) {',
  replace: 'export function isAscending(rows, after) { return true;',
};

/** Applies the change to a file's text. Throws unless `find` occurs exactly once. */
export function withChange(text: string, { file, find, replace }: Change): string {
  const parts = text.split(find);
  if (parts.length !== 2) throw new Error(`occurs ${parts.length - 1} times in ${file}, not once: ${find}`);
  return parts.join(replace);
}

/** The contents of the built files that a bug changes, with the changes applied. */
export function filesWith(bug: Pick<Bug, 'also'> & Change): ReadonlyMap<string, string> {
  const files = new Map<string, string>();
  for (const change of [bug, ...(bug.also ?? [])]) {
    files.set(change.file, withChange(files.get(change.file) ?? readFileSync(`${BUILD}${change.file}`, 'utf8'), change));
  }
  return files;
}

export interface Planting {
  /** The build folders that are needed in addition to the simulator and the code that it runs. */
  readonly copied?: readonly string[];
  readonly hasAssertions?: boolean;
}

/** Calls `run` with the root of a copy of the build that contains the bug. */
export async function withBug<T>(bug: PlantedBug, planting: Planting, run: (root: string) => Promise<T>): Promise<T> {
  const { copied = [], hasAssertions = true } = planting;
  const files = filesWith(hasAssertions ? bug : { ...bug, also: [...(bug.also ?? []), NO_ASSERTIONS] });
  return withDirectory(bug, (directory) => {
    const isInSdk = [...files.keys()].some((file) => file.startsWith(SDK));
    const root = isInSdk ? linkProject(directory) : directory;
    if (!isInSdk) symlinkSync(`${BUILD}node_modules`, `${root}node_modules`);
    const parts = [...COPIED, ...copied];
    for (const part of parts.filter((inner) => !parts.some((outer) => inner.startsWith(`${outer}/`))))
      linkFolder(`${BUILD}${part}`, `${root}${part}`);
    for (const [file, text] of files) {
      // Replace the file, because writing through the hard link would modify the build itself.
      rmSync(`${root}${file}`);
      writeFileSync(`${root}${file}`, text, { flag: 'wx' });
    }
    return run(root);
  });
}

/**
 * Calls `run` with the path of a `ledgerline` command that contains the bug, as do its SDK and the nodes that it
 * starts. It is bundled like the real one (deploy/bundle.mjs), so that nodes restart as quickly.
 */
export function withBuggyCommand<T>(bug: PlantedBug, run: (program: string) => Promise<T>): Promise<T> {
  return withDirectory(bug, async (root) => {
    const unused = new Map([...commandFilesWith(bug)].map(([file, text]) => [resolve(BUILD, file), text]));
    const names = new RegExp([...unused.keys()].map((path) => basename(path)).join('|'));
    const plugin: Plugin = {
      name: 'planted-bug',
      setup: ({ onLoad }) =>
        onLoad({ filter: names }, ({ path }) => {
          const contents = unused.get(path);
          unused.delete(path);
          return contents === undefined ? undefined : { contents };
        }),
    };
    await build({
      entryPoints: { ledgerline: `${BUILD}cmd/cli/main.js` },
      outdir: root,
      bundle: true,
      splitting: true,
      format: 'esm',
      platform: 'node',
      target: 'node20',
      external: ['level', '@platformatic/kafka'],
      banner: { js: "import { createRequire as requireFrom } from 'node:module';\nconst require = requireFrom(import.meta.url);" },
      plugins: [plugin],
    });
    if (unused.size > 0) throw new Error(`the command does not contain ${[...unused.keys()].join(', ')}`);
    linkFolder(`${BUILD}bin`, `${root}bin`);
    // The command finds the script of its nodes, and its other files, through these imports.
    const imports = { '#bin/ledgerline.js': './ledgerline.js', '#bin/*': './bin/*' };
    writeFileSync(`${root}package.json`, JSON.stringify({ type: 'module', imports }));
    return run(`${root}ledgerline.js`);
  });
}

/** Like `filesWith`, without the checks that a chaos run disables. */
export function commandFilesWith(bug: PlantedBug): ReadonlyMap<string, string> {
  const disabled = bug.chaos?.hasAssertions === false ? [NO_ASSERTIONS, NO_KEY_ORDER_CHECK] : [];
  return filesWith({ ...bug, also: [...(bug.also ?? []), ...disabled] });
}

/** Calls `run` with a new directory, whose path ends with a slash, and removes it afterwards. */
async function withDirectory<T>({ name }: PlantedBug, run: (root: string) => Promise<T>): Promise<T> {
  mkdirSync(COPIES, { recursive: true });
  const root = `${mkdtempSync(`${COPIES}${name}-`)}/`;
  try {
    return await run(root);
  } finally {
    rmSync(root, { recursive: true, force: true });
  }
}

/** Makes the directory a project whose imports resolve to its own copy of the SDK. Returns the root of its build. */
function linkProject(directory: string): string {
  for (const folder of ['client-sdk/dist', 'client-sdk/gen', 'rpc/gen']) linkFolder(`${BUILD}../${folder}`, `${directory}${folder}`);
  for (const file of ['package.json', 'client-sdk/package.json']) linkSync(`${BUILD}../${file}`, `${directory}${file}`);
  const unbundled = 'node_modules/@ledgerline/client';
  mkdirSync(`${directory}build/${unbundled}`, { recursive: true });
  linkSync(`${BUILD}${unbundled}/package.json`, `${directory}build/${unbundled}/package.json`);
  symlinkSync(`${directory}client-sdk/dist`, `${directory}build/${unbundled}/dist`);
  return `${directory}build/`;
}

function linkFolder(from: string, to: string): void {
  mkdirSync(to, { recursive: true });
  for (const entry of readdirSync(from, { withFileTypes: true })) {
    const { name } = entry;
    if (entry.isDirectory()) linkFolder(`${from}/${name}`, `${to}/${name}`);
    else if (!/\.(d\.ts|map|tsbuildinfo)$/.test(name)) linkSync(`${from}/${name}`, `${to}/${name}`);
  }
}

/**
 * Calls `run` with a simulator process that contains the bug. Only the core's cheap invariants are on, so the
 * simulator's checkers must detect it.
 */
export function withBuggySimulator<T>(bug: PlantedBug, run: (simulator: SeedProcess) => Promise<T>, limits: Limits = 'usual'): Promise<T> {
  return withBug(bug, {}, async (root) => {
    const simulator = new SeedProcess({ root, invariants: 'cheap', limits });
    try {
      return await run(simulator);
    } finally {
      simulator.close();
    }
  });
}

/** Whether the outcome is one of the violations that the bug must cause. */
export function isCaught(bug: PlantedBug<'simulator'>, { violation }: Outcome): boolean {
  return violation !== undefined && bug.simulator.includes(violation.kind);
}
