// Uses the compiler to check that programs written against the declarations of a release still compile: each export
// must exist, each call must accept the old arguments, and each result must have the old fields.
import { execFile } from 'node:child_process';
import { cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';

const ROOT = process.cwd();
const MODULES = ['index', 'stores/memory', 'stores/postgres', 'stores/sqlite', 'testing/api'];

/** Returns the compiler's errors. `change` edits the current declarations, to plant a break. */
export async function typeBreaksSince(source: string, change = (text: string): string => text): Promise<string[]> {
  const directory = mkdtempSync(join(ROOT, 'build', 'types-'));
  try {
    const sdk = join(source, 'client-sdk', 'src');
    const modules = MODULES.filter((name) => existsSync(join(sdk, `${name}.ts`)));
    const emit = { declaration: true, emitDeclarationOnly: true, noCheck: true, rootDir: join(sdk, '..'), outDir: join(directory, 'old') };
    const failures = await compile(directory, { compilerOptions: emit, include: [sdk, join(sdk, '..', 'protocol')] });
    if (failures.length > 0) return failures;
    cpSync(join(ROOT, 'client-sdk', 'dist'), join(directory, 'new'), { recursive: true, filter: (path) => !/\.js$|commonjs$/.test(path) });
    rewrite(join(directory, 'old'), structural);
    rewrite(join(directory, 'new'), (text) => change(structural(text)));
    const checks = modules.map((name, position) =>
      checksOf(readFileSync(join(directory, 'old', 'src', `${name}.d.ts`), 'utf8'), name, position),
    );
    writeFileSync(join(directory, 'check.ts'), checks.join('\n'));
    return await compile(directory, { compilerOptions: { noEmit: true, noUnusedLocals: false }, files: ['check.ts'] });
  } finally {
    rmSync(directory, { recursive: true });
  }
}

function checksOf(declarations: string, module: string, position: number): string {
  const reexported = [...declarations.matchAll(/^export (?:type )?\{([^}]*)\}/gm)].flatMap(
    ([, names = '']) => names.match(/\b\w+(?=\s*(?:,|$))/g) ?? [],
  );
  const declared = [...declarations.matchAll(/^export (?:declare )?(?:interface|type|class|function|const) (\w+)/gm)].map(
    ([, name]) => name,
  );
  const names = [...new Set([...reexported, ...declared])].map((name) => `${name} as ${name}${position}`);
  return `import type { ${names.join(', ')} } from './new/src/${module}.js';
    declare const current${position}: typeof import('./new/src/${module}.js');
    export const asReleased${position}: typeof import('./old/src/${module}.js') = current${position};`;
}

/** Makes two versions of a class comparable, and lets the lists of error codes, decline reasons and formats grow. */
function structural(text: string): string {
  return text
    .replace(/^\s*#private;\n/gm, '')
    .replace(/private constructor\(\)/g, 'constructor()')
    .replace(/\btype ClusterFormat = [\d |]+/, 'type ClusterFormat = number')
    .replace(/\b(reason\??): AccountDeclineReason/g, '$1: string')
    .replace(/\b(code\??): ErrorCode/g, '$1: string');
}

function rewrite(directory: string, change: (text: string) => string): void {
  for (const name of readdirSync(directory, { recursive: true, encoding: 'utf8' }))
    if (name.endsWith('.d.ts')) writeFileSync(join(directory, name), change(readFileSync(join(directory, name), 'utf8')));
}

async function compile(
  directory: string,
  project: { readonly compilerOptions: object; readonly [key: string]: unknown },
): Promise<string[]> {
  const compilerOptions = { composite: false, types: ['node'], ...project.compilerOptions };
  writeFileSync(
    join(directory, 'tsconfig.json'),
    JSON.stringify({ ...project, extends: join(ROOT, 'tsconfig.base.json'), compilerOptions }),
  );
  try {
    await promisify(execFile)(join(ROOT, 'node_modules/.bin/tsc'), ['-p', directory]);
    return [];
  } catch (error) {
    return String((error as { stdout?: string }).stdout || error).split(/\n(?=\S)/);
  }
}
