// `ledgerline debug bundle`: writes diagnostics for a bug report into one archive, without secrets, and lists its
// contents.
import { createWriteStream } from 'node:fs';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import { pack } from 'tar-stream';
import { messageOf } from '../../../../consensus/vocabulary/message-of.ts';
import { connectTls } from '../../../server/serve-tls.ts';
import { loadConfig, type ServerConfig } from '../../../server/server-config.ts';
import { CommandError, describeError, EXIT, type ExitCode } from '../../../shared/exit.ts';
import { outputPathOf } from '../../../shared/output-paths.ts';
import { REDACTED, redacted } from '../../../shared/redact.ts';
import { type Context, rendererOf, withClient } from '../../common/context.ts';
import { diagnoseCluster, diagnoseMachine } from '../doctor.ts';
import type { BundleArguments } from '../doctor-commands.ts';
import { clusterOf } from '../subjects.ts';
import { PARTS, type Sources } from './parts.ts';

/** A file of the bundle, or the reason why it is missing. */
interface BundleFile {
  readonly name: string;
  readonly about: string;
  readonly text?: string;
  readonly missing?: string;
}

/** Exits with 0 even if the cluster is unreachable, which is when a bundle is needed most. */
export async function runBundle(args: BundleArguments, context: Context): Promise<ExitCode> {
  const sources = await sourcesOf(args, context);
  const redact = redactorFor(sources);
  const parts: BundleFile[] = [];
  for (const { name, about, read } of PARTS) {
    try {
      parts.push({ name, about, text: redact(await read(sources)) });
    } catch (error) {
      parts.push({ name, about, missing: redact(messageOf(error)) });
    }
  }
  const name = `ledgerline-debug-${new Date().toISOString().replaceAll(/[-:]|\..*/g, '')}`;
  const file = outputPathOf(args.out ?? `${name}.tar.gz`);
  const contents = parts.map(({ name: part, about, missing }) => `${part}: ${missing === undefined ? about : `missing: ${missing}`}`);
  await write(file, name, [{ name: 'CONTENTS.txt', about: '', text: `${contents.join('\n')}\n` }, ...parts]);
  const render = rendererOf(args, context);
  const json = parts.map(({ name: part, about, missing }) => ({ name: part, about, missing: missing ?? null }));
  render.document({ file, parts: json }, () => [file, ...contents.map((line) => `  ${line}`)].join('\n'));
  render.note('The bundle has names and addresses, but should have no transactions, keys or passwords. Review it before you share it.');
  return EXIT.ok;
}

/**
 * `redacted` cannot recognize an archive key, which looks like a digest. If one was pasted into a `keyFile`, the
 * configuration and the error messages quote it as a path.
 */
function redactorFor({ config }: Sources): (text: string) => string {
  try {
    const { archive, history } = config();
    const files = [archive, ...(history?.archives ?? [])].flatMap((one) => one?.keyFile ?? []);
    const keys = [...files, ...(archive?.formerKeyFiles ?? [])].flatMap((file) => /(?:[0-9a-f]{64}|[\w+/-]{43}=)$/i.exec(file)?.[0] ?? []);
    return (text) => redacted(keys.reduce((rest, key) => rest.replaceAll(key, REDACTED), text));
  } catch {
    return redacted;
  }
}

/** Queries each source once. */
async function sourcesOf(args: BundleArguments, context: Context): Promise<Sources> {
  const config = await attempt(async () => {
    if (args.config === undefined) throw new Error('only with --config, on the machine of the node');
    return loadConfig(args.config, context.env);
  });
  const flags = clientFlags(args, config, context.env);
  const cluster = await attempt(() => withClient(context, flags, clusterOf));
  const machine = args.config === undefined ? [] : await diagnoseMachine(args.config, context);
  const diagnoses = [...machine, ...(await diagnoseCluster(async () => cluster(), context))];
  return { env: context.env, config, status: () => cluster().status, members: () => cluster().members, diagnoses };
}

/** Defaults to the node's own client address and certificates. */
function clientFlags(args: BundleArguments, config: () => ServerConfig, env: NodeJS.ProcessEnv): BundleArguments {
  try {
    const { cluster, listen, ...rest } = config();
    const own = listen.client.replace(/^(?:0\.0\.0\.0|\[::\]):/, '127.0.0.1:');
    const others = cluster.kind === 'form' ? cluster.initialMembers.map(({ client }) => client) : [];
    const { tls } = connectTls(rest);
    const files =
      tls === undefined ? {} : { tlsCa: tls.ca, tlsCertificate: tls.certificate, tlsKey: tls.key, tlsPassphraseFile: tls.passphraseFile };
    return { ...files, ...args, config: undefined, url: args.url ?? env.LEDGERLINE_URL ?? `ledgerline://${[own, ...others].join()}` };
  } catch {
    return { ...args, config: undefined };
  }
}

/** Runs `run`, and returns a function that returns its value or rethrows its error. */
async function attempt<T>(run: () => Promise<T>): Promise<() => T> {
  try {
    const value = await run();
    return () => value;
  } catch (error) {
    if (describeError(error).exit === EXIT.interrupted) throw error;
    return () => {
      throw error;
    };
  }
}

async function write(file: string, folder: string, parts: readonly BundleFile[]): Promise<void> {
  const archive = pack();
  for (const { name, text } of parts) if (text !== undefined) archive.entry({ name: `${folder}/${name}`, mode: 0o600 }, text);
  archive.finalize();
  try {
    await pipeline(archive, createGzip(), createWriteStream(file, { flags: 'wx', mode: 0o600 }));
  } catch (cause) {
    const hint = 'name a new file in a writable directory with --out';
    throw new CommandError(`${file} cannot be written: ${messageOf(cause)}`, { code: 'BUNDLE', hint, cause });
  }
}
