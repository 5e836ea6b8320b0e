// Bundles `@ledgerline/client/testing` for ES modules and for CommonJS: the real node, without the parts that need
// packages on which the client does not depend. This is plain JavaScript, and runs after tsc and bundles.mjs from the
// root of the repository.
import { join } from 'node:path';
import { build } from 'esbuild';

const DIST = join('client-sdk', 'dist');
const common = {
  entryPoints: [join('build', 'cmd', 'testkit', 'index.js')],
  inject: [join('build', 'cmd', 'testkit', 'real-timers.js')],
  bundle: true,
  platform: 'node',
  target: 'node20',
  legalComments: 'none',
  logLevel: 'warning',
};

/** Keeps the client external, because a second copy would have different classes. */
const clientAt = (doors) => ({
  name: 'client',
  setup({ onResolve }) {
    onResolve({ filter: /^(@ledgerline\/client|#protocol)/ }, ({ path }) => doors[path] && { path: doors[path], external: true });
    onResolve({ filter: /^#model\// }, ({ path }) => doors.model && { path: doors.model(path), external: true });
    onResolve({ filter: /^(@grpc\/grpc-js|protobufjs)/ }, () => ({ external: true }));
  },
});

await build({
  ...common,
  outfile: join(DIST, 'esm', 'testing.js'),
  format: 'esm',
  banner: { js: "import './load-dependencies.js';" },
  plugins: [
    clientAt({
      '@ledgerline/client': './index.js',
      '@ledgerline/client/internal': './internal.js',
      '#protocol': './internal.js',
      model: () => './model.js',
    }),
  ],
});
// For the tests of this repository, which use the unbundled client. The package omits it.
await build({
  ...common,
  outfile: join(DIST, 'src', 'testing', 'index.js'),
  format: 'esm',
  banner: { js: "import '../cluster/load-dependencies.js';" },
  plugins: [
    clientAt({
      '@ledgerline/client': '../index.js',
      '@ledgerline/client/internal': '../internal.js',
      '#protocol': '../../protocol/index.js',
      model: (path) => `../../${path.slice(1)}`,
    }),
  ],
});
await build({
  ...common,
  outfile: join(DIST, 'commonjs', 'src', 'testing', 'index.js'),
  format: 'cjs',
  // CommonJS has no `import.meta.url`.
  define: { 'import.meta.url': 'moduleUrl' },
  banner: { js: "const moduleUrl = require('node:url').pathToFileURL(__filename).href;" },
  plugins: [clientAt({ '@ledgerline/client': '../index.js' })],
});
