// Maps the folders of the repository to the slow tests that cover them.
import { isAt } from '../runner/tiers.ts';

const processes = (...subjects: readonly string[]): string[] => subjects.map((subject) => `processes/${subject}`);

const NODE = ['conformance', 'simulation', ...processes('storage', 'cluster', 'kill', 'upgrade'), 'chaos/run'];
const HTTP = ['unit/rpc/http', 'unit/cmd/gateway', ...processes('gateway', 'clients', 'tenants', 'console'), 'chaos/gateway'];
const FEEDS = ['unit/cmd/feeds', ...processes('mirror', 'webhook', 'publish', 'upgrade/released-feeds', 'deploy')];
const PUBLISH = ['unit/cmd/feeds', ...processes('publish', 'deploy')];
const DEPLOY = ['unit/deploy', 'unit/cmd/cli/kubernetes', ...processes('deploy', 'kubernetes', 'packages'), 'chaos/containers'];
const RESTORE = [
  'unit/log',
  'unit/cmd/cli/backup',
  ...processes('restore', 'archive', 'object-stores'),
  'simulation/archive',
  'chaos/archive',
];
const IMPORT = ['unit/cmd/import', 'unit/cmd/cli/import', ...processes('imports')];
const CHAOS = ['unit/cmd/chaos', 'unit/cmd/cli/chaos', ...processes('chaos'), 'chaos'];
const PAGES = ['unit/client-sdk/snippets', 'unit/client-sdk/examples', ...processes('manual')];
const clientIn = (language: string): string[] => [
  'rules/clients',
  ...processes(`clients/${language}`, 'clients/readme', 'manual/quickstarts'),
];

/** The tests of each folder, the most relevant first. The innermost folder applies. */
export const SUBJECTS: Readonly<Record<string, readonly string[]>> = {
  '.ci': ['unit/ci'],
  '.github': [],
  'client-sdk': [
    'unit/client-sdk',
    'conformance',
    'rules',
    ...processes('stores', 'accounts', 'network', 'packages', 'upgrade'),
    'chaos/service',
  ],
  'client-sdk/go': clientIn('go'),
  'client-sdk/java': clientIn('java'),
  'client-sdk/python': [...clientIn('python'), 'chaos/python-service', 'chaos/marketplace'],
  'cmd/chaos': CHAOS,
  'cmd/cli': ['unit/cmd/cli', ...processes('commands', 'manual', 'cluster', 'accounts', 'monitoring', 'network')],
  'cmd/cli/backup': RESTORE,
  'cmd/cli/chaos': CHAOS,
  'cmd/cli/delivery': FEEDS,
  'cmd/cli/deploy': DEPLOY,
  'cmd/cli/feeds': FEEDS,
  'cmd/cli/gateway': HTTP,
  'cmd/cli/import': IMPORT,
  'cmd/cli/kubernetes': DEPLOY,
  'cmd/cli/mirror': FEEDS,
  'cmd/cli/publish': PUBLISH,
  'cmd/cli/webhook': FEEDS,
  'cmd/console': ['unit/cmd/console', ...processes('console')],
  'cmd/feeds': FEEDS,
  'cmd/feeds/delivery': FEEDS,
  'cmd/feeds/publish': PUBLISH,
  'cmd/gateway': HTTP,
  'cmd/import': IMPORT,
  'cmd/server': ['unit/cmd/server', ...processes('cluster', 'monitoring', 'storage', 'archive', 'network', 'deploy', 'upgrade')],
  consensus: ['unit/consensus', ...NODE, 'unit/client-sdk', ...processes('accounts', 'tenants', 'archive', 'restore')],
  deploy: DEPLOY,
  docs: PAGES,
  log: ['unit/log', ...NODE, 'unit/consensus', ...processes('real-disk', 'commands/log-tools', 'restore', 'archive')],
  'log/archive': RESTORE,
  'log/backup': RESTORE,
  rpc: ['unit/rpc', 'unit/client-sdk', ...processes('network', 'cluster', 'accounts', 'monitoring', 'upgrade')],
  'rpc/formats': [...HTTP, ...FEEDS, 'unit/cmd/cli'],
  'rpc/http': HTTP,
  'test/bench': ['unit/bench'],
  'test/checking': ['checking'],
  'test/ci': ['unit/ci'],
  'test/planted-bugs': ['planted-bugs', 'checking'],
  'test/simulation': ['simulation', 'planted-bugs', 'checking/model'],
};

/** Returns `undefined` if no folder of the file is listed. */
export function subjectsOf(path: string): readonly string[] | undefined {
  // The tests of these clients also run their pages.
  if (path.endsWith('.md') && !/^client-sdk\/(go|java|python)\//.test(path)) return PAGES;
  const [innermost] = Object.entries(SUBJECTS)
    .filter(([folder]) => isAt(path, folder))
    .sort(([left], [right]) => right.length - left.length);
  return innermost?.[1];
}
