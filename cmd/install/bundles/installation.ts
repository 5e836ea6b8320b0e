// Applies a bundle to a machine: its users, files and units. It never touches the data directory. node-checks.ts
// decides whether the node may start and stop.

import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { chmod, mkdir, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { TlsOptions } from '@ledgerline/client';
import * as z from 'zod';
import { VERSION } from '../../../rpc/version.ts';
import { checkRuntime } from '../../feeds/publish/broker-target.ts';
import { CommandError } from '../../shared/exit.ts';
import type { Problem } from '../../shared/status/node-problems.ts';
import type { FilterCheck } from '../installed-feed.ts';
import {
  ARCHIVE_KEY,
  BOOTSTRAP_RECORD,
  FORMER_KEYS,
  GOOGLE_KEY,
  MANIFEST,
  type Manifest,
  manifestSchema,
  NODE_CONFIG,
  RESTORE_PAGE,
  readJson,
  replaceFile,
  serviceSchema,
  UNITS,
} from './bundle.ts';
import { readText } from './site-file.ts';

/** The operating system, as far as an installation uses it. */
export interface Machine {
  readonly root: string;
  /** Runs a program to completion. `variables` are added to its environment. */
  run(words: readonly string[], variables?: Readonly<Record<string, string>>): Promise<{ readonly isOk: boolean; readonly output: string }>;
  /** Requests a URL of a local service, and rejects without a response. Absent if the services are only simulated. */
  probe?(url: string): ReturnType<Machine['run']>;
  /** The error of `resume` for an unfinished reconciliation, if any. Absent if the cluster is only simulated. */
  earlyRefusal?(cluster: { readonly url: string; readonly tls: TlsOptions }): Promise<CommandError | undefined>;
  /** Absent if the cluster is only simulated. */
  readonly filterRefusal?: FilterCheck;
  /** Waits for a second. */
  pause(): Promise<void>;
  report(line: string): void;
}

const RECORD = '/etc/ledgerline/installed.json';
/** Services reload these files by themselves. */
const RELOADED = /\.(?:crt|key|pem|txt)$/;

const recordSchema = manifestSchema.pick({ host: true, origin: true, isDrill: true }).extend({
  version: z.literal(1),
  services: z.array(serviceSchema),
  /** For each unit, a digest of the version and the files with which it was started. */
  started: z.record(z.string(), z.string()),
  /** For each restarted unit that has not passed its check, the problems that it had before. */
  unverified: z.record(z.string(), z.array(z.object({ summary: z.string() }))).default({}),
});
type InstalledRecord = z.infer<typeof recordSchema>;

export function refusal(message: string, hint: string): CommandError {
  return new CommandError(message, { code: 'DEPLOY', hint });
}

export class Installation {
  readonly directory: string;
  readonly manifest: Manifest;
  readonly machine: Machine;
  readonly #texts = new Map<string, string>();
  #record: InstalledRecord | undefined;

  private constructor(directory: string, manifest: Manifest, machine: Machine) {
    this.directory = directory;
    this.manifest = manifest;
    this.machine = machine;
  }

  /** Reads the whole bundle, and changes nothing. Throws if this Node.js cannot run its services. */
  static async open(directory: string, machine: Machine): Promise<Installation> {
    const manifest = await readJson(join(directory, MANIFEST), manifestSchema);
    if (manifest.usesKafka) checkRuntime({ broker: 'kafka' });
    // The scripts reach the store before they install anything, and must test the new key, not the installed one.
    if (manifest.node !== undefined && manifest.services.some(({ files }) => files.includes(GOOGLE_KEY)))
      manifest.node.variables.GOOGLE_APPLICATION_CREDENTIALS = join(directory, GOOGLE_KEY);
    const self = new Installation(directory, manifest, machine);
    for (const path of self.manifest.services.flatMap(({ files }) => files)) self.#texts.set(path, await readText(join(directory, path)));
    if (existsSync(self.path(RECORD))) self.#record = await readJson(self.path(RECORD), recordSchema);
    return self;
  }

  /** What was installed last. */
  get record(): InstalledRecord | undefined {
    return this.#record;
  }

  path(absolute: string): string {
    return join(this.machine.root, absolute);
  }

  /** The content of a file of the bundle. */
  textOf(absolute: string): string | undefined {
    return this.#texts.get(absolute);
  }

  /** Throws if the bundle would replace the installation of another machine or site, or one that was made by hand. */
  async checkOwner(): Promise<void> {
    this.#checkDrill();
    const hint =
      'use the bundle of this machine from its original site. To reuse the machine, stop its services and move /etc/ledgerline* away';
    if (this.#record === undefined && existsSync(this.path(NODE_CONFIG))) throw refusal(`${NODE_CONFIG} is not from a bundle`, hint);
    const { host } = this.#record ?? this.manifest;
    if (host !== this.manifest.host) throw refusal(`this machine is ${host}, but the bundle is for ${this.manifest.host}`, hint);
    for (const [path, text] of this.#texts) {
      if (!path.endsWith('/ca.crt') || !existsSync(this.path(path))) continue;
      // During a rotation, ca.crt has two certificates.
      const installed = (await readText(this.path(path))).split(/(?=-----BEGIN)/);
      if (!installed.some((part) => text.includes(part.trim()))) throw refusal(`${path} belongs to another site`, hint);
    }
    const replaced = await this.replacedKey();
    if (replaced !== undefined && !this.#archiveKeys.some(([, key]) => key.trim() === replaced))
      throw refusal(`${ARCHIVE_KEY} belongs to another site, or is newer than this bundle`, hint);
  }

  /** Also recognizes a machine of production whose services are stopped, or whose data is lost. */
  #checkDrill(): void {
    const page = `${RESTORE_PAGE}#drills`;
    if (this.#record?.isDrill === this.manifest.isDrill) return;
    if (this.#record?.isDrill) throw refusal('this machine has the installation of a drill', `first remove the drill: ${page}`);
    const found = [RECORD, NODE_CONFIG, BOOTSTRAP_RECORD].find((path) => existsSync(this.path(path)));
    if (found !== undefined) throw refusal(`this bundle is a drill, but ${found} belongs to production`, `use other machines: ${page}`);
  }

  /** The installed archive key, if the bundle has another one. */
  async replacedKey(): Promise<string | undefined> {
    const key = this.#texts.get(ARCHIVE_KEY);
    if (key === undefined || !existsSync(this.path(ARCHIVE_KEY))) return undefined;
    const installed = (await readText(this.path(ARCHIVE_KEY))).trim();
    return installed === key.trim() ? undefined : installed;
  }

  get #archiveKeys(): [path: string, text: string][] {
    return [...this.#texts].filter(([path]) => path === ARCHIVE_KEY || path.includes(`/${FORMER_KEYS}/`));
  }

  async isActive(unit: string): Promise<boolean> {
    return (await this.machine.run(['systemctl', 'is-active', unit])).isOk;
  }

  /** Whether the unit runs with this version and the files of this bundle. */
  async isCurrent(unit: string): Promise<boolean> {
    return this.#record?.started[unit] === this.#digestOf(unit) && (await this.isActive(unit));
  }

  /** Returns the id of a system user, which it creates if necessary. */
  async ensureUser(user: string): Promise<number> {
    if (!(await this.machine.run(['id', '-u', user])).isOk)
      await this.execute(['useradd', '--system', '--user-group', '--home-dir', '/nonexistent', '--shell', '/usr/sbin/nologin', user]);
    return Number(await this.execute(['id', '-u', user]));
  }

  /** Removes the services that the bundle lacks, and writes the files of the others. Idempotent. */
  async writeFiles(): Promise<void> {
    const old = this.#record?.services ?? [];
    for (const { unit } of old.filter(({ unit }) => !this.manifest.services.some((service) => service.unit === unit))) {
      if (existsSync(this.path(`${UNITS}/${unit.replace(/@\w+/, '@')}`))) await this.execute(['systemctl', 'disable', '--now', unit]);
      this.machine.report(`removed ${unit}`);
    }
    // Earlier archives still need the key.
    for (const path of old.flatMap(({ files }) => files))
      if (!this.#texts.has(path) && path !== ARCHIVE_KEY) await rm(this.path(path), { force: true });
    await this.#save();
    for (const { user, files } of this.manifest.services) {
      const uid = await this.ensureUser(user);
      for (const path of files)
        await this.write(path, this.#texts.get(path) ?? '', path.startsWith(UNITS) ? { mode: 0o644 } : { mode: 0o400, uid });
    }
    await this.execute(['systemctl', 'daemon-reload']);
  }

  /** Installs only the keys of the archives, and returns their paths, starting with the current one. */
  async writeArchiveKeys(): Promise<string[]> {
    for (const [path, key] of this.#archiveKeys) await this.write(path, key, { mode: 0o400, uid: await this.ensureUser('ledgerline') });
    return this.#archiveKeys.map(([path]) => this.path(path)).reverse();
  }

  /** After a failed check, the earlier `known` problems stay, so that a second run does not accept the damage. */
  async restart(unit: string, known: readonly Problem[]): Promise<void> {
    await this.#save({}, { [unit]: known.map(({ summary }) => ({ summary })), ...this.#record?.unverified });
    await this.execute(['systemctl', 'enable', unit]);
    await this.execute(['systemctl', 'restart', unit]);
    await this.#save({ [unit]: this.#digestOf(unit) });
    this.machine.report(`started ${unit}`);
  }

  async markVerified(unit: string): Promise<void> {
    const { [unit]: _, ...others } = this.#record?.unverified ?? {};
    await this.#save({}, others);
  }

  /** Returns the output of a program, which must succeed. */
  async execute(words: readonly string[]): Promise<string> {
    const { isOk, output } = await this.machine.run(words);
    if (!isOk) throw refusal(`${words.join(' ')} failed: ${output}`, 'correct the cause, and run the script again');
    return output;
  }

  /** Drops outdated digests, because such a unit may restart by itself with either set of files. */
  async #save(more: InstalledRecord['started'] = {}, pending = this.#record?.unverified ?? {}): Promise<void> {
    const { host, origin, isDrill, services } = this.manifest;
    const current = Object.entries({ ...this.#record?.started, ...more }).filter(([unit, digest]) => digest === this.#digestOf(unit));
    const unverified = Object.entries(pending).filter(([unit]) => services.some((service) => service.unit === unit));
    this.#record = {
      version: 1,
      host,
      origin,
      isDrill,
      services,
      started: Object.fromEntries(current),
      unverified: Object.fromEntries(unverified),
    };
    await this.write(RECORD, JSON.stringify(this.#record), { mode: 0o600 });
  }

  async write(absolute: string, text: string, access: Parameters<typeof replaceFile>[2]): Promise<void> {
    const path = this.path(absolute);
    if (existsSync(path) && (await readText(path)) === text) return;
    // The services must reach their files whatever the umask is.
    const first = await mkdir(dirname(path), { recursive: true });
    for (const directory of first === undefined ? [] : [first, dirname(path)]) await chmod(directory, 0o755);
    await replaceFile(path, text, access);
  }

  #digestOf(unit: string): string {
    const files = this.manifest.services.find((service) => service.unit === unit)?.files ?? [];
    const texts = files.filter((path) => !RELOADED.test(path)).map((path) => this.#texts.get(path));
    return createHash('sha256')
      .update(JSON.stringify([VERSION, texts]))
      .digest('hex');
  }
}
