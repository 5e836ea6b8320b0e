// Makes the package loadable from CommonJS and Jest: one bundle per entry point, with a copy of the type declarations.
// Shared code is duplicated in each bundle, so an entry point must not use `instanceof` on another one's classes. This
// is plain JavaScript, and runs after tsc from the root of the repository.
import { cpSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { build } from 'esbuild';

const DIST = join('client-sdk', 'dist');
const OUT = join(DIST, 'commonjs');

/** The entry points for `require`, relative to `src`. */
const DOORS = ['index.js', 'stores/memory.js', 'stores/postgres.js', 'stores/sqlite.js'];

/** Importing a protocol module has no side effect. Declaring that keeps the generated codecs out of the stores. */
const pureProtocol = {
  name: 'pure-protocol',
  setup({ onResolve }) {
    onResolve({ filter: /^\./ }, ({ path, resolveDir }) => {
      const file = resolve(resolveDir, path);
      return file.startsWith(resolve(DIST, 'protocol')) ? { path: file, sideEffects: false } : undefined;
    });
  },
};

rmSync(OUT, { recursive: true, force: true });
mkdirSync(OUT);
await build({
  entryPoints: DOORS.map((door) => join(DIST, 'src', door)),
  outdir: OUT,
  outbase: DIST,
  bundle: true,
  format: 'cjs',
  platform: 'node',
  target: 'node20',
  packages: 'external',
  plugins: [pureProtocol],
  // Jest supports only `require`.
  supported: { 'dynamic-import': false },
  legalComments: 'none',
  logLevel: 'warning',
});
// Marks the files and type declarations in this folder as CommonJS.
writeFileSync(join(OUT, 'package.json'), '{ "type": "commonjs" }\n');
for (const name of readdirSync(DIST, { recursive: true })) if (name.endsWith('.d.ts')) cpSync(join(DIST, name), join(OUT, name));
