// Maps the folders of the repository to the slow tests that cover them. Every folder of the product has its own entry,
// because the tests of its parent may never run its code. A unit test checks that.
import { dirname } from 'node:path';
import { isAt } from '../runner/tiers.ts';

type Subjects = Readonly<Record<string, readonly string[]>>;

const processes = (...subjects: readonly string[]): string[] => subjects.map((subject) => `processes/${subject}`);

/** The same tests for each of these folders in `parent`. The names are separated by spaces, and `.` is the parent. */
function each(parent: string, names: string, tests: readonly string[]): Subjects {
  return Object.fromEntries(names.split(' ').map((name) => [name === '.' ? parent : `${parent}/${name}`, tests]));
}

const NODE = ['conformance', 'simulation', ...processes('storage', 'cluster', 'kill', 'upgrade'), 'chaos/run'];
const CONSENSUS = ['unit/consensus', ...NODE, 'unit/client-sdk', ...processes('accounts', 'tenants', 'archive', 'restore')];
const LOG = ['unit/log', ...NODE, 'unit/consensus', ...processes('real-disk', 'commands/log-tools', 'restore', 'archive')];
const RPC = ['unit/rpc', 'unit/client-sdk', ...processes('network', 'cluster', 'accounts', 'monitoring', 'upgrade')];
const SERVER = ['unit/cmd/server', ...processes('cluster', 'monitoring', 'storage', 'archive', 'network', 'deploy', 'upgrade')];
const SDK = [
  'unit/client-sdk',
  'conformance',
  'rules',
  ...processes('stores', 'accounts', 'network', 'packages', 'upgrade'),
  'chaos/service',
];
const CLI = ['unit/cmd/cli', ...processes('commands', 'manual', 'cluster', 'accounts', 'monitoring', 'network')];
const HTTP = ['unit/rpc/http', 'unit/cmd/gateway', ...processes('gateway', 'clients', 'tenants', 'console'), 'chaos/gateway'];
const MIRROR = ['unit/cmd/feeds', ...processes('mirror', 'upgrade/released-feeds', 'upgrade/released-pause', 'deploy')];
const WEBHOOK = ['unit/cmd/feeds', ...processes('webhook', 'upgrade/released-feeds', 'deploy')];
const PUBLISH = ['unit/cmd/feeds', ...processes('publish', 'upgrade/released-feeds', 'deploy')];
const FEEDS = [...MIRROR, ...WEBHOOK, ...PUBLISH];
const DEPLOY = ['unit/deploy', 'unit/cmd/install/kubernetes', ...processes('deploy', 'kubernetes', 'packages'), 'chaos/containers'];
/** The sequence of a restore, as the command, the bundles and the chart run it. */
const FENCE = [
  'unit/cmd/restore/table',
  'unit/cmd/restore/restore-replace',
  'unit/deploy/site-restore',
  'unit/deploy/released-sites',
  'unit/deploy/chart-restore',
  'unit/cmd/install/kubernetes/restore',
  ...processes('restore/fence', 'restore/replaced-cluster', 'archive/fencing', 'upgrade/released-fencing', 'deploy/other-provider'),
];
const RECONCILE = [
  ...processes('restore/reconcile', 'restore/replay-exclusions', 'restore/replay-races', 'restore/reconcile-sources'),
  ...processes('restore/replay-sources', 'restore/four-kinds', 'upgrade/released-pause', 'upgrade/stored-recoveries', 'restore'),
  'chaos/lose-site',
];
const RESTORE = [
  'unit/log',
  'unit/cmd/restore',
  ...FENCE,
  ...processes('restore', 'archive', 'object-stores', 'upgrade/released-pause'),
  'simulation/archive',
  'chaos/archive',
];
const IMPORT = ['unit/cmd/import', 'unit/cmd/cli/import', ...processes('imports', 'upgrade/stored-requests')];
const CHAOS = ['unit/cmd/chaos', 'unit/cmd/cli/chaos', ...processes('chaos'), 'chaos'];
const PAGES = ['unit/client-sdk/snippets', 'unit/client-sdk/examples', ...processes('manual')];
const AUDIT = ['unit/cmd/shared/audit', 'unit/cmd/cli/audit', ...processes('monitoring/audit-reads', 'accounts/account-roles')];
const clientIn = (language: string): string[] => [...processes(`clients/${language}`, 'clients/readme', 'manual/quickstarts')];
const PYTHON = [...clientIn('python'), 'chaos/python-service', 'chaos/marketplace'];
/** Code that every command uses. */
const COMMANDS = [...CLI, 'unit/cmd', ...SERVER, ...HTTP, ...FEEDS, ...RESTORE, ...DEPLOY, ...IMPORT, ...CHAOS];

/** The tests of each folder, the most relevant first. For a folder of tests or docs, the innermost entry applies. */
export const SUBJECTS: Subjects = {
  '.ci': ['unit/ci'],
  '.github/workflows': [],
  ...each('client-sdk', '. gen model protocol protocol/types', SDK),
  ...each('client-sdk/examples', '. payment-service recipes', [...SDK, 'chaos/payment-service', 'chaos/card-service', ...PAGES]),
  ...each('client-sdk/go', '. examples/checkout examples/follower ledgerlinetest', clientIn('go')),
  ...each('client-sdk/java', '. examples', clientIn('java')),
  ...each('client-sdk/java/src', 'main/java/ledgerline main/java/ledgerline/model test/java/ledgerline', clientIn('java')),
  ...each('client-sdk/python', '. examples src/ledgerline_client tests', PYTHON),
  ...each('client-sdk/src', '. accounts api input payload stores submit testing transact transfers', SDK),
  'client-sdk/src/admin': [...SDK, ...processes('cluster', 'restore/pause')],
  'client-sdk/src/cluster': [...SDK, 'unit/rpc/clients', 'chaos/sick-nodes'],
  ...each('client-sdk/src', 'derive derive/consume derive/view read', [...SDK, ...processes('restore/readers'), ...FEEDS]),
  ...each('cmd/chaos', '. check faults record report report/browser service targets traffic workloads', CHAOS),
  ...each('cmd/cli', '. accounts client dev doctor doctor/bundle members', CLI),
  'cmd/cli/audit': [...AUDIT, ...CLI],
  'cmd/cli/backup': [...FENCE, ...RESTORE, ...RECONCILE],
  'cmd/cli/certs': [...CLI, ...DEPLOY],
  'cmd/cli/chaos': CHAOS,
  'cmd/cli/common': COMMANDS,
  ...each('cmd/cli', 'delivery feeds', FEEDS),
  ...each('cmd/cli', 'deploy kubernetes', [...DEPLOY, ...FENCE]),
  'cmd/cli/gateway': HTTP,
  'cmd/cli/import': IMPORT,
  'cmd/cli/log': [...CLI, ...processes('storage', 'archive/thin-tools')],
  'cmd/cli/mirror': MIRROR,
  'cmd/cli/publish': PUBLISH,
  'cmd/cli/reconcile': RECONCILE,
  'cmd/cli/serve': [...SERVER, ...CLI],
  'cmd/cli/webhook': WEBHOOK,
  ...each('cmd/console', '. accounts api cluster log search transactions ui', ['unit/cmd/console', ...processes('console')]),
  ...each('cmd/feeds', '. delivery', FEEDS),
  'cmd/feeds/mirror': MIRROR,
  'cmd/feeds/publish': PUBLISH,
  'cmd/feeds/webhook': WEBHOOK,
  'cmd/gateway': HTTP,
  ...each('cmd/import', '. books formats records', IMPORT),
  ...each('cmd/install', '. bundles kubernetes', [...DEPLOY, ...FENCE]),
  ...each('cmd/restore', '. backup source', [...FENCE, ...RESTORE, ...RECONCILE]),
  'cmd/restore/reconcile': RECONCILE,
  'cmd/server': [...SERVER, ...FENCE],
  'cmd/server/archive': [...RESTORE, ...SERVER],
  ...each('cmd/server', 'metrics tracing', SERVER),
  'cmd/shared': ['unit/cmd/shared', ...COMMANDS],
  'cmd/shared/audit': [...AUDIT, ...SERVER, ...HTTP],
  'cmd/shared/status': ['unit/cmd/shared', ...CLI, ...HTTP, ...DEPLOY],
  'cmd/testkit': ['unit/cmd/testkit', 'conformance', ...processes('commands', 'packages'), ...CHAOS, 'unit/client-sdk'],
  'cmd/timeline': [...CHAOS, ...processes('cluster/trace'), 'unit/simulation'],
  ...each('consensus', 'accounts ledger ports vocabulary', CONSENSUS),
  'consensus/waits': ['unit/consensus', ...RPC, ...COMMANDS],
  'consensus/core': [...CONSENSUS, 'checking'],
  ...each('consensus/node', '. accounts background clients clock core log membership recovery repair snapshots state', CONSENSUS),
  ...each('consensus/node', 'fitness leadership peers', [...CONSENSUS, 'chaos/sick-nodes', 'chaos/gray-faults']),
  ...each('deploy', '. chaos chart chart/files chart/templates kubernetes kubernetes/gateway kubernetes-restore', DEPLOY),
  ...each('deploy', 'monitoring systemd', DEPLOY),
  docs: PAGES,
  ...each('log', '. disk format journal journal/examples keys level memory partition recovery repair segments snapshots', LOG),
  ...each('log', 'identity inspect', [...LOG, ...FENCE]),
  ...each('log/archive', '. pack read restore stores stores/azure stores/google stores/s3 write', RESTORE),
  'log/backup': RESTORE,
  ...each('rpc', '. activity clients gen health limits peers protocol reflection reflection/gen tls', RPC),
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

/** The folders of these files that need an entry and have none. The files at the root select every test. */
export function foldersWithoutEntry(paths: readonly string[]): string[] {
  const folders = new Set(paths.filter((path) => !/^(test|docs)\/|\.md$/.test(path)).map(dirname));
  return [...folders].filter((folder) => folder !== '.' && !Object.hasOwn(SUBJECTS, folder));
}
