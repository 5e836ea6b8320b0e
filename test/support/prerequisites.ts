// Detects the optional programs and capabilities that tests use. Every machine has Node.js, npm, make, git, a POSIX
// shell and the core utilities. A test declares anything else with `{ skip: needs(...) }`. Each prerequisite is probed
// on first use, once per process.

import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync } from 'node:fs';
import { createRequire } from 'node:module';
import { delimiter, dirname, join, resolve } from 'node:path';
import type { ContainerRuntimeClient } from 'testcontainers';
import { LAST_RELEASE } from './last-release.ts';

/** Debian's interpreter, which can import Debian's packages. */
export const SYSTEM_PYTHON = '/usr/bin/python3';
/** The interpreter that runs the Python client and its tools. */
export const CLIENT_PYTHON = process.env.LEDGERLINE_PYTHON ?? 'python3';
/** The dependencies of the Java client, from Debian. */
export const JACKSON_JARS = ['databind', 'core', 'annotations'].map((name) => `/usr/share/java/jackson-${name}.jar`);
/** Debian's PostgreSQL drivers, for the examples of the Java and Go clients. */
export const POSTGRES_JAR = '/usr/share/java/postgresql.jar';
export const POSTGRES_GO_MODULE = '/usr/share/gocode/src/github.com/lib/pq';
/** Debian's Maven repository. Maven writes to its repository, so tests use a copy. */
export const MAVEN_REPOSITORY = '/usr/share/maven-repo';
/** A Node.js binary with `node:sqlite`. */
export const NEWER_NODE = process.env.LEDGERLINE_NEWER_NODE ?? '';
/** A nats-server with atomic batches, which the one of Debian's stable suite lacks. */
export const CURRENT_NATS = 'nats-server-current';
/** A real journal, and the balances that hledger computed from it. They are third-party data, kept elsewhere. */
const JOURNAL_DIRECTORY = process.env.LEDGERLINE_JOURNAL_DIR ?? join(process.cwd(), '..', 'shared', 'data');
export const JOURNAL = join(JOURNAL_DIRECTORY, 'journal.ndjson');
export const JOURNAL_BALANCES = join(JOURNAL_DIRECTORY, 'journal-balances.csv');

const POSTGRES_VERSIONS = '/usr/lib/postgresql';
const MAVEN_ARTIFACTS = [
  ...['compiler', 'resources', 'jar', 'surefire'].map((name) => `org/apache/maven/plugins/maven-${name}-plugin`),
  'org/junit/jupiter',
  'com/fasterxml/jackson/core/jackson-databind',
];
const CONTROL_PLANE = ['etcd', 'kube-apiserver', 'kube-controller-manager', 'kubectl'];
const KUBERNETES_NODE = ['kube-scheduler', 'kubelet', 'containerd', 'ctr', 'runc', 'kube-proxy', 'ip', 'iptables', 'nsenter', 'unshare'];
/** Either absolute, or relative to the directory of `kubelet`. */
const CNI_DIRECTORIES = ['../lib/cni', '../libexec/cni', '/opt/cni/bin', '/usr/lib/cni'];
/** Creates and mounts a file system of type `$1`. Root in a container often may not. mkfs.xfs requires 300 MiB. */
const MOUNT_PROBE = `
directory=$(mktemp -d) && trap 'rm -r "$directory"' EXIT && cd "$directory" && mkdir mounted &&
truncate -s 320M image && "mkfs.$1" -q image && mount -o loop image mounted && umount mounted`;

const PROBES = {
  Linux: () => process.platform === 'linux',
  root: () => process.geteuid?.() === 0,
  '/dev/full': () => existsSync('/dev/full'),
  'PID namespaces': () => succeeds('unshare', '--pid', '--fork', 'true'),
  'mount namespaces': () => succeeds('unshare', '--mount', 'mount', '--bind', '/etc/fstab', '/etc/fstab'),
  'cgroup v1': () => existsSync('/sys/fs/cgroup/memory/tasks'),
  'ext4 on a loop device': () => canMount('ext4'),
  'xfs on a loop device': () => canMount('xfs'),
  strace: () => succeeds('strace', '-qq', '-o', '/dev/null', '-e', 'inject=fdatasync:error=EIO', 'true'),

  'GCC with glibc': () => /linux-gnu|redhat-linux/.test(outputOf('gcc', '-dumpmachine')),
  OpenSSL: () => areOnPath('openssl'),
  curl: () => /^curl (7\.(7[1-9]|[89]\d)|[89]\.)/.test(outputOf('curl', '--version')),
  jq: () => areOnPath('jq'),
  Bash: () => areOnPath('bash'),
  grpcurl: () => areOnPath('grpcurl'),
  actionlint: () => areOnPath('actionlint'),
  Helm: () => areOnPath('helm'),
  promtool: () => areOnPath('promtool'),
  hledger: () => /^hledger (1\.(2[5-9]|[3-9]\d)|[2-9]\.)/.test(outputOf('hledger', '--version')),
  protoc: () => areOnPath('protoc'),
  'openapi-typescript': () =>
    ['openapi-typescript', 'openapi-fetch', 'typescript'].every((name) => existsSync(join(generatorModules(), name))),
  quicktype: () => areOnPath('quicktype'),
  Chromium: () => chromiumPath() !== undefined,

  Python: () => /Python 3\.(9|\d\d)/.test(outputOf('python3', '--version')),
  'protobuf for Python': () => succeeds(SYSTEM_PYTHON, '-c', 'import google.protobuf'),
  httpx: () => hasPythonModules('httpx'),
  'Python tools': () => hasPythonModules('httpx', 'mypy', 'ruff', 'hatchling', 'pip', 'psycopg'),
  pgJDBC: () => existsSync(POSTGRES_JAR),
  'lib/pq': () => existsSync(POSTGRES_GO_MODULE),
  Go: () => /go1\.(2[3-9]|[3-9]\d)/.test(outputOf('go', 'version')),
  staticcheck: () => areOnPath('staticcheck'),
  Java: () => /javac (1[7-9]|[2-9]\d)/.test(outputOf('javac', '--version')),
  Jackson: () => JACKSON_JARS.every((jar) => existsSync(jar)),
  Maven: () => areOnPath('mvn') && MAVEN_ARTIFACTS.every((artifact) => existsSync(join(MAVEN_REPOSITORY, artifact))),
  'a newer Node.js': () => NEWER_NODE !== '' && succeeds(NEWER_NODE, '--eval', "require('node:sqlite')"),

  // setpriv stops a server when the test process dies.
  PostgreSQL: () => postgresDirectory() !== undefined && areOnPath('setpriv'),
  PgBouncer: () => succeeds('pgbouncer', '--version') && areOnPath('setpriv'),
  SeaweedFS: () => areOnPath('weed', 'setpriv'),
  MinIO: () => areOnPath('minio', 'setpriv'),
  Ceph: () => areOnPath('ceph', 'ceph-mon', 'ceph-osd', 'radosgw', 'radosgw-admin', 'setpriv'),
  Azurite: () => azuritePath() !== undefined && areOnPath('setpriv'),
  nginx: () => areOnPath('nginx', 'setpriv'),
  NATS: () => areOnPath('nats-server', 'setpriv'),
  'a current NATS': () => /v2\.(1[2-9]|[2-9]\d)\./.test(outputOf(CURRENT_NATS, '--version')) && areOnPath('setpriv'),
  RabbitMQ: () => areOnPath('rabbitmq-server', 'erl', 'epmd', 'setpriv'),
  kcat: () => areOnPath('kcat', 'setpriv'),
  'oauth2-proxy': () => areOnPath('oauth2-proxy', 'redis-server', 'setpriv'),
  'Docker Compose': () => areOnPath('dockerd', 'docker', 'docker-compose', 'iptables', 'prometheus'),
  SQLite: () => canLoadBetterSqlite() || builtInSqlite() !== undefined,
  'SQLite with serialization': () => canLoadBetterSqlite() || 'serialize' in (builtInSqlite()?.DatabaseSync.prototype ?? {}),
  'a Kubernetes control plane': () => areOnPath(...CONTROL_PLANE),
  'a Kubernetes node': () => areOnPath(...KUBERNETES_NODE) && cniDirectory() !== undefined,

  'the release history': () => succeeds('git', 'cat-file', '-e', `${LAST_RELEASE}^{tree}`),
  'the sample journal': () => existsSync(JOURNAL) && existsSync(JOURNAL_BALANCES),
} satisfies Record<string, () => boolean>;

export type Prerequisite = keyof typeof PROBES;
export const PREREQUISITES = Object.keys(PROBES) as readonly Prerequisite[];

const results = new Map<Prerequisite, boolean>();

/** For code that adapts to the machine. A test that would omit a check must use `needs`, so that it is reported. */
export function has(prerequisite: Prerequisite): boolean {
  const result = results.get(prerequisite) ?? PROBES[prerequisite]();
  results.set(prerequisite, result);
  return result;
}

/** The `skip` option of a test: a reason such as `needs promtool`, or `false` if nothing is missing. */
export function needs(...prerequisites: readonly Prerequisite[]): string | false {
  const missing = prerequisites.filter((prerequisite) => !has(prerequisite));
  return missing.length > 0 && `needs ${missing.join(' and ')}`;
}

/** Connects to the container engine, or returns the reason to skip. This is the only asynchronous probe. */
export async function containerEngine(): Promise<ContainerRuntimeClient | string> {
  // Disables the reaper container, which would have to be pulled. The tests remove their own containers.
  process.env.TESTCONTAINERS_RYUK_DISABLED = 'true';
  const { getContainerRuntimeClient } = await import('testcontainers');
  return getContainerRuntimeClient().catch(() => 'needs a container engine');
}

export function chromiumPath(): string | undefined {
  return pathOf('chromium') ?? pathOf('chromium-browser') ?? pathOf('google-chrome');
}

/** The script of Azurite's blob service. It needs Node.js 22, so its tests also need `a newer Node.js`. */
export function azuritePath(): string | undefined {
  return pathOf('azurite-blob');
}

/** The `node_modules` whose `.bin` is on PATH and has openapi-typescript, which needs an older TypeScript than ours. */
export function generatorModules(): string {
  return resolve(pathOf('openapi-typescript') ?? '/', '../..');
}

/** The bin directory of the newest PostgreSQL that Debian's packages have installed. */
export function postgresDirectory(): string | undefined {
  const versions = existsSync(POSTGRES_VERSIONS) ? readdirSync(POSTGRES_VERSIONS) : [];
  return versions
    .sort((left, right) => Number(right) - Number(left))
    .map((version) => join(POSTGRES_VERSIONS, version, 'bin'))
    .find((directory) => existsSync(join(directory, 'postgres')));
}

/** The directory of the CNI plugins that a Kubernetes node uses. */
export function cniDirectory(): string | undefined {
  const directories = CNI_DIRECTORIES.map((directory) => resolve(dirname(pathOf('kubelet') ?? '/'), directory));
  return directories.find((directory) => ['bridge', 'host-local'].every((plugin) => existsSync(join(directory, plugin))));
}

export function areOnPath(...programs: readonly string[]): boolean {
  return programs.every((program) => pathOf(program) !== undefined);
}

function pathOf(program: string): string | undefined {
  const directories = (process.env.PATH ?? '').split(delimiter);
  return directories.map((directory) => join(directory, program)).find((path) => existsSync(path));
}

function succeeds(program: string, ...args: readonly string[]): boolean {
  return spawnSync(program, args, { stdio: 'ignore' }).status === 0;
}

/** Returns `''` if the program is missing. */
function outputOf(program: string, ...args: readonly string[]): string {
  // Without this variable, Go may download another toolchain.
  return spawnSync(program, args, { encoding: 'utf8', env: { ...process.env, GOTOOLCHAIN: 'local' } }).stdout ?? '';
}

function hasPythonModules(...names: readonly string[]): boolean {
  const probe = 'import importlib.util as u, sys; sys.exit(sys.version_info < (3, 10) or not all(map(u.find_spec, sys.argv[1:])))';
  return succeeds(CLIENT_PYTHON, '-c', probe, ...names);
}

function canMount(fileSystem: string): boolean {
  return has('Linux') && has('root') && succeeds('sh', '-c', MOUNT_PROBE, 'sh', fileSystem);
}

/** The package is always installed, but has no binary until `npm explore better-sqlite3 -- npm run build-release`. */
function canLoadBetterSqlite(): boolean {
  try {
    const Database = createRequire(import.meta.url)('better-sqlite3') as new (file: string) => { close(): void };
    new Database(':memory:').close();
    return true;
  } catch {
    return false;
  }
}

function builtInSqlite(): { readonly DatabaseSync: { readonly prototype: object } } | undefined {
  return process.getBuiltinModule('node:sqlite' as string) as ReturnType<typeof builtInSqlite>;
}
