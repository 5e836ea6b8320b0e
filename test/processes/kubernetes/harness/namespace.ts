// The namespace of a scenario, and kubectl and Helm within it. Scenarios run inside the network of the rig.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { symlink, writeFile } from 'node:fs/promises';
import { join, resolve as resolvePath } from 'node:path';
import type { TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { Ledgerline, type TlsOptions } from '@ledgerline/client';
import { type CleanupScope, temporaryDirectory } from '../../../support/processes.ts';

/** Longer than any outage that a scenario causes. */
const DEADLINE_MS = 300_000;

/** Returns the standard output of a program. If it fails, the error has both streams. */
export function run(program: string, args: readonly string[], env: NodeJS.ProcessEnv = {}): Promise<string> {
  return new Promise((resolve, reject) => {
    execFile(program, args, { env: { ...process.env, ...env }, maxBuffer: 2 ** 26 }, (error, out) =>
      error === null ? resolve(out) : reject(new Error(`${error.message}${out}`)),
    );
  });
}

/** Polls slowly, because a condition usually starts kubectl. A rejection counts as false. */
export async function eventually(what: string, condition: () => boolean | Promise<boolean>, timeoutMs = 180_000): Promise<void> {
  let cause: unknown;
  for (const deadline = performance.now() + timeoutMs; performance.now() < deadline; await sleep(1000)) {
    try {
      if (await condition()) return;
    } catch (error) {
      cause = error;
    }
  }
  throw new Error(`not within ${timeoutMs} ms: ${what}`, { cause });
}

export async function isHelm3(): Promise<boolean> {
  return (await run('helm', ['version', '--short'])).startsWith('v3.');
}

/** Returns a function that runs a subtest, and ends the scenario if that fails. */
export function stepsOf(context: TestContext, ns: Namespace) {
  return async (name: string, body: () => Promise<void>) => {
    let hasPassed = false;
    await context.test(name, async () => {
      await body();
      hasPassed = true;
    });
    if (!hasPassed) assert.fail(await ns.describe());
  };
}

export class Namespace {
  readonly name: string;
  /** For temporary files. */
  readonly directory: string;
  readonly #scope: CleanupScope;

  private constructor(scope: CleanupScope, { name, directory }: { name: string; directory: string }) {
    this.name = name;
    this.directory = directory;
    this.#scope = scope;
  }

  /** Creates an empty namespace with the `restricted` policy. Short names resolve if it has the scenario's name. */
  static async create(scope: CleanupScope, name: string): Promise<Namespace> {
    // Anywhere else, kubectl would delete a namespace in the developer's current context.
    assert.ok(process.env.RIG_INSIDE, 'run scenarios with `make kubernetes-test`');
    const namespace = new Namespace(scope, { name, directory: await temporaryDirectory(scope) });
    await symlink(resolvePath('deploy'), join(namespace.directory, 'deploy'));
    await namespace.#delete();
    await namespace.kubectl('wait', '--for=delete', `namespace/${name}`, '--timeout=5m');
    const labels = { 'pod-security.kubernetes.io/enforce': 'restricted' };
    await namespace.apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name, labels } });
    if (!process.env.RIG_KEEP) scope.after(() => namespace.#delete());
    await namespace.kubectl('wait', '--for=create', 'serviceaccount/default');
    return namespace;
  }

  kubectl(...args: string[]): Promise<string> {
    return run('kubectl', ['--namespace', this.name, ...args]);
  }

  helm(...args: string[]): Promise<string> {
    return run('helm', ['--namespace', this.name, ...args]);
  }

  /** Runs commands of the manual in `directory`, which has a link to deploy/. */
  shell(commands: readonly string[], env: NodeJS.ProcessEnv = {}): Promise<string> {
    const script = [`cd '${this.directory}'`, `kubectl() { command kubectl --namespace ${this.name} "$@"; }`, ...commands].join('\n');
    return run('sh', ['-ec', script], { HELM_NAMESPACE: this.name, ...env });
  }

  /** Writes a file for `shell`. */
  writeValues(values: object, file = 'values.yaml'): Promise<void> {
    return writeFile(join(this.directory, file), JSON.stringify(values));
  }

  async install(release: string, values: object, ...flags: string[]): Promise<string> {
    return this.helm('install', release, 'deploy/chart', '-f', await this.#fileOf(JSON.stringify(values)), ...flags);
  }

  async upgrade(release: string, values: object, ...flags: string[]): Promise<string> {
    return this.helm('upgrade', release, 'deploy/chart', '-f', await this.#fileOf(JSON.stringify(values)), ...flags);
  }

  async get<T>(...args: string[]): Promise<T> {
    return JSON.parse(await this.kubectl('get', ...args, '-o', 'json'));
  }

  async apply(object: object): Promise<void> {
    await this.kubectl('apply', '--validate=false', '-f', await this.#fileOf(JSON.stringify(object)));
  }

  setSecret(name: string, texts: Readonly<Record<string, string>>): Promise<void> {
    const data = Object.fromEntries(Object.entries(texts).map(([key, text]) => [key, Buffer.from(text).toString('base64')]));
    return this.apply({ apiVersion: 'v1', kind: 'Secret', metadata: { name }, data });
  }

  async readSecret(name: string): Promise<Record<string, string>> {
    const { data = {} } = await this.get<{ data?: Record<string, string> }>(`secret/${name}`);
    return Object.fromEntries(Object.entries(data).map(([key, text]) => [key, Buffer.from(text, 'base64').toString()]));
  }

  /** Copies a TLS Secret to new files, and returns their paths. */
  async tlsFiles(secret: string): Promise<{ ca: string; certificate: string; key: string }> {
    const texts = await this.readSecret(secret);
    const fileOf = (key: string) => this.#fileOf(texts[key] ?? assert.fail(`${secret} has no ${key}`));
    return { ca: await fileOf('ca.crt'), certificate: await fileOf('tls.crt'), key: await fileOf('tls.key') };
  }

  /** Waits until these pods exist and are ready. */
  async ready(...pods: string[]): Promise<void> {
    const wait = () => this.kubectl('wait', '--for=condition=Ready', '--timeout=10s', 'pod', ...pods).then(Boolean);
    await eventually(`${pods.join(', ')} ready`, wait);
  }

  /** Deletes the claims of these pods, and then the pods at once. Their replacements get empty volumes. */
  async loseVolumes(...pods: string[]): Promise<void> {
    await this.kubectl('delete', 'pvc', '--wait=false', ...pods.map((pod) => `data-${pod}`));
    await this.kubectl('delete', 'pod', '--grace-period=1', ...pods);
  }

  /** The URL of the first three pods of a release. */
  url(release: string): string {
    return `ledgerline://${[0, 1, 2].map((pod) => `${release}-${pod}.${release}.${this.name}.svc.cluster.local:7401`).join()}`;
  }

  async connect(release: string, tls: TlsOptions): Promise<Ledgerline> {
    const ledger = await Ledgerline.connect(this.url(release), { tls, deadlineMs: DEADLINE_MS, defaultDeadlineMs: DEADLINE_MS });
    this.#scope.after(() => ledger.close());
    return ledger;
  }

  /** The pods, the warnings and the end of each log, to explain a failure. */
  async describe(): Promise<string> {
    const parts = [await this.kubectl('get', 'pods', '-o', 'wide'), await this.kubectl('events', '--types=Warning')];
    for (const pod of (await this.kubectl('get', 'pods', '-o', 'name')).split('\n').filter(Boolean))
      parts.push(await this.kubectl('logs', pod, '--all-containers', '--prefix', '--ignore-errors', '--tail=12').catch(String));
    return parts.join('\n');
  }

  /** Deletes the pods directly, because the namespace controller would wait for their grace period. */
  async #delete(): Promise<void> {
    await this.kubectl('delete', 'namespace', this.name, '--ignore-not-found', '--wait=false');
    await this.kubectl('delete', 'pods', '--all', '--grace-period=1', '--wait=false');
  }

  async #fileOf(text: string): Promise<string> {
    const file = join(this.directory, randomUUID());
    await writeFile(file, text, { mode: 0o600 });
    return file;
  }
}
