// The gateways of `--gateway`: real `ledgerline gateway` processes, supervised like the instances of a user's service.
// They reach the nodes through the fault proxy, as every client does.
import { execFile } from 'node:child_process';
import { mkdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { shellLine } from '../../shared/shell.ts';
import { AGENT_VARIABLE, type AgentSettings } from '../../testkit/agent-protocol.ts';
import { MAIN } from '../../testkit/dev-cluster.ts';
import { tlsFilesOf } from '../../testkit/dev-tls.ts';
import { now } from '../record/calls.ts';
import type { RunFiles } from '../record/run-files.ts';
import type { RecordEvent, Run } from '../record/run-record.ts';
import { GATEWAYS, type Target } from '../targets/target.ts';
import type { GatewayAddress } from '../workloads/gateway-client.ts';
import { CERTIFICATE_DAYS, LIMITS } from './limits.ts';
import { Service } from './service.ts';
import { ShellProcess } from './shell-process.ts';

/** Shorter than the deadline of the workload's writes, so that an outage of the cluster causes 5xx responses. */
const TIMEOUT = '2s';
/** The time to exit after SIGTERM. A gateway may drain for `TIMEOUT` plus five seconds, on a loaded machine. */
const STOP_MS = 30_000;
/** The lowest rate limit, which leaves room for the set-up of the workload. */
const RATE_MIN = 20;
/** Added to the rate limit for the user's commands, which count as the same caller as the workload. */
const APPLICATION_RATE = 1_000;

export interface GatewaysOptions {
  readonly run: Pick<Run, 'isTls' | 'rate' | 'workloads' | 'application'>;
  /** A local cluster. */
  readonly target: Pick<Target, 'url'>;
  readonly files: RunFiles;
  readonly record: RecordEvent;
  /** The script of the `ledgerline` command. Default: this build's. */
  readonly program?: string | undefined;
}

export class Gateways {
  readonly instances: Service;
  /** The bearer token for each grant of the user's service, by name. `start` creates them. */
  readonly scopedTokens = new Map<string, string>();
  readonly #options: GatewaysOptions;
  readonly #program: string;
  /** Without the user's `LEDGERLINE_*` variables, which configure another gateway or cluster. */
  readonly #environment = Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith('LEDGERLINE_')));

  constructor(options: GatewaysOptions) {
    this.#options = options;
    this.#program = options.program ?? MAIN;
    this.instances = this.#createService({ isReconciling: false });
  }

  /** Runs `work` with the URL of a further gateway, which can write to a paused cluster. */
  async whileReconciling(work: (url: string) => Promise<void>): Promise<void> {
    const gateway = this.#createService({ isReconciling: true });
    try {
      await work(await this.#launch(gateway));
    } finally {
      await gateway.close();
    }
  }

  #createService({ isReconciling }: { readonly isReconciling: boolean }): Service {
    const { files, record } = this.#options;
    const command = [process.execPath, '--import', import.meta.resolve('#bin/node-agent.mjs'), this.#program, 'gateway'];
    if (isReconciling) command.push('--reconcile');
    return new Service({
      kind: 'gateway',
      count: isReconciling ? 1 : GATEWAYS.length,
      hasLoad: true,
      limits: { ...LIMITS, firstListenMs: LIMITS.restartMs, serviceStopMs: STOP_MS },
      // The timeline shows only the usual gateways.
      record: isReconciling ? () => undefined : record,
      onFailure: (message) => record({ kind: 'error', time: now(), message }),
      spawn: (name, _start, { PORT }) =>
        new ShellProcess({
          // `exec` makes the exit status that of the gateway, and not that of a shell that SIGTERM has ended.
          command: `exec ${shellLine([...command, '--listen', `127.0.0.1:${PORT}`, ...this.#flags()])}`,
          directory: files.directory,
          environment: { ...this.#environment, [AGENT_VARIABLE]: JSON.stringify({ skewMs: 0, source: name } satisfies AgentSettings) },
          outputFile: join(files.output, `${isReconciling ? 'gateway-reconcile' : name}.log`),
        }),
    });
  }

  /** Throws if a gateway does not start. */
  async start(): Promise<GatewayAddress> {
    await mkdir(this.#options.files.output, { recursive: true });
    const credentials = this.#options.run.isTls ? await this.#createCredentials() : undefined;
    return { url: await this.#launch(this.instances), ...(credentials && { credentials }) };
  }

  async #launch(service: Service): Promise<string> {
    const { CHAOS_SERVICE_URL: url = '' } = await service.launch();
    return this.#options.run.isTls ? url.replace('http:', 'https:') : url;
  }

  #flags(): string[] {
    const { run, target, files } = this.#options;
    // A gateway that receives all requests of `bank`, because the other one is down, rejects some of them with 429.
    const rate = Math.max(RATE_MIN, Math.ceil(run.rate / run.workloads.length)) + (run.application === undefined ? 0 : APPLICATION_RATE);
    const { ca, certificate, key } = tlsFilesOf('gateway', files.cluster);
    const tls = { 'tls-ca': ca, 'tls-certificate': certificate, 'tls-key': key };
    const https = { 'https-certificate': certificate, 'https-key': key, tokens: this.#tokensFile() };
    const flags = { url: target.url, timeout: TIMEOUT, 'max-rate': rate, ...(run.isTls && { ...tls, ...https }) };
    return Object.entries(flags).flatMap(([name, value]) => [`--${name}`, String(value)]);
  }

  /**
   * Issues the certificate of the gateways and the tokens. Only an admin can open accounts that have a credit line.
   */
  async #createCredentials(): Promise<NonNullable<GatewayAddress['credentials']>> {
    const certs = join(this.#options.files.cluster, 'certs');
    const { issue } = await import('../../shared/authority.ts');
    await issue(certs, { name: 'gateway', role: 'admin', days: CERTIFICATE_DAYS, hosts: ['127.0.0.1'] }, { isNew: true });
    for (const { name } of this.#options.run.application?.grants ?? [])
      this.scopedTokens.set(name, await this.#createToken(name, 'scoped'));
    return { ca: await readFile(join(certs, 'ca.crt'), 'utf8'), token: await this.#createToken('chaos', 'admin') };
  }

  async #createToken(name: string, role: 'admin' | 'scoped'): Promise<string> {
    const words = [this.#program, 'gateway', 'token', 'create', name, '--role', role, '--tokens', this.#tokensFile()];
    const { stdout } = await promisify(execFile)(process.execPath, words, { env: this.#environment });
    return stdout.trim();
  }

  #tokensFile(): string {
    return join(this.#options.files.cluster, 'tokens.txt');
  }
}
