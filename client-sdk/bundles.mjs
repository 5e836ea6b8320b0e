// Bundles the entry points of the package, because loading 230 modules one by one doubles the time of an import. The
// ES modules share their code through chunks. CommonJS, which Jest needs, has a copy of it in each bundle, so an entry
// point must not use `instanceof` on another one's classes. Plain JavaScript, run after tsc from the repository root.
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, join, relative, resolve } from 'node:path';
import { build } from 'esbuild';

const DIST = join('client-sdk', 'dist');
const COMMONJS = join(DIST, 'commonjs');
const ESM = join(DIST, 'esm');

/** The public entry points, except `testing`. */
const DOORS = ['index.js', 'stores/memory.js', 'stores/postgres.js', 'stores/sqlite.js'].map((door) => join(DIST, 'src', door));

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

const common = { bundle: true, platform: 'node', target: 'node20', packages: 'external', legalComments: 'none', logLevel: 'warning' };

for (const folder of [COMMONJS, ESM]) rmSync(folder, { recursive: true, force: true });
await bundleCommonJs();
await bundleEsModules();
linkUnbundled();

async function bundleCommonJs() {
  // Jest supports only `require`.
  const supported = { 'dynamic-import': false };
  await build({ ...common, entryPoints: DOORS, outdir: COMMONJS, outbase: DIST, format: 'cjs', plugins: [pureProtocol], supported });
  // Marks the files and type declarations in this folder as CommonJS.
  writeFileSync(join(COMMONJS, 'package.json'), '{ "type": "commonjs" }\n');
  for (const name of readdirSync(DIST, { recursive: true })) if (name.endsWith('.d.ts')) cpSync(join(DIST, name), join(COMMONJS, name));
}

async function bundleEsModules() {
  // The node in `testing` shares the model with the client, through this entry point.
  const model = join(ESM, 'model.js');
  const modelFiles = readdirSync(join(DIST, 'model')).filter((name) => name.endsWith('.js'));
  mkdirSync(ESM);
  writeFileSync(model, modelFiles.map((name) => `export * from '../model/${name}';\n`).join(''));
  const omitLoader = {
    name: 'omit-loader',
    setup: ({ onLoad }) => onLoad({ filter: /load-dependencies\.js$/ }, () => ({ contents: '' })),
  };
  await build({
    ...common,
    entryPoints: [...DOORS, join(DIST, 'src', 'internal.js'), model],
    outdir: ESM,
    entryNames: '[name]',
    allowOverwrite: true,
    splitting: true,
    format: 'esm',
    plugins: [omitLoader],
  });
  // These must run before any chunk imports a dependency, so they remain files of their own.
  for (const name of ['load-dependencies.js', 'temporary-require.js']) cpSync(join(DIST, 'src', 'cluster', name), join(ESM, name));
  const index = join(ESM, 'index.js');
  writeFileSync(index, `import './load-dependencies.js';\n${readFileSync(index, 'utf8')}`);
}

/**
 * The server and the tests also import single modules of the SDK, whose classes must be those of its entry points. So
 * the code in `build` finds a package of the same name first, which exports the compiled modules instead of the bundles.
 */
function linkUnbundled() {
  const { name, type, exports } = JSON.parse(readFileSync(join('client-sdk', 'package.json'), 'utf8'));
  const folder = join('build', 'node_modules', name);
  for (const door of Object.values(exports)) door.default = door.types.replace('testing/api', 'testing/index').replace('.d.ts', '.js');
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'package.json'), JSON.stringify({ name, type, exports }));
  symlinkSync(relative(folder, DIST), join(folder, basename(DIST)), 'junction');
}
