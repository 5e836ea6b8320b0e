// The addresses and credentials that the user's commands get. Each instance of the service has its own proxies and its
// own webhook receiver, so that a fault knows which instance sent a message.
import { setMaxListeners } from 'node:events';
import { readFileSync } from 'node:fs';
import { tlsFilesOf } from '../../testkit/dev-tls.ts';
import type { RunFiles } from '../record/run-files.ts';
import { startGrpcProxy } from '../traffic/grpc-proxy.ts';
import { startHttpProxy } from '../traffic/http-proxy.ts';
import { type Identity, type ProxyOptions, Traffic } from '../traffic/traffic.ts';
import { startWebhookReceiver } from '../traffic/webhook-receiver.ts';
import type { GatewayAddress } from '../workloads/gateway-client.ts';
import type { ScopedCaller } from './scoped-callers.ts';

/** A cluster that the run has started. Only its traffic can be intercepted, because that needs a node's private key. */
export interface LocalCluster {
  readonly url: string;
  readonly isTls: boolean;
  readonly gateway: GatewayAddress | undefined;
  /** The instances take these identities in turn. Without any, they are the operator. */
  readonly callers: readonly ScopedCaller[];
}

export class Endpoints {
  readonly traffic = new Traffic();
  readonly #files: RunFiles;
  readonly #closed = new AbortController();
  readonly #ofInstances = new Map<string, NodeJS.ProcessEnv>();
  #shared: NodeJS.ProcessEnv = {};

  constructor(files: RunFiles) {
    this.#files = files;
    setMaxListeners(0, this.#closed.signal);
  }

  async open(instances: readonly string[], cluster: LocalCluster | undefined): Promise<void> {
    const { webhooks } = this.#files;
    const { gateway, callers = [] } = cluster ?? {};
    const optionsOf = (instance: string, caller = 'operator'): ProxyOptions => {
      const tls = cluster?.isTls === true ? { server: this.#identityOf('n1'), client: this.#identityOf(caller) } : undefined;
      return { instance, traffic: this.traffic, tls, signal: this.#closed.signal };
    };
    this.#shared = {
      // The load may pass this URL on to any instance.
      CHAOS_WEBHOOK_URL: await startWebhookReceiver(webhooks, optionsOf('')),
      ...(gateway && { LEDGERLINE_HTTP: gateway.url, LEDGERLINE_TOKEN: gateway.credentials?.token }),
    };
    for (const [at, instance] of instances.entries()) {
      const caller = callers.length === 0 ? undefined : callers[at % callers.length];
      const options = optionsOf(instance, caller?.name);
      this.#ofInstances.set(instance, {
        ...caller?.variables,
        CHAOS_WEBHOOK_URL: await startWebhookReceiver(webhooks, options),
        ...(cluster && { LEDGERLINE_URL: await startGrpcProxy(cluster.url, options) }),
        ...(gateway && { LEDGERLINE_HTTP: await startHttpProxy(gateway.url, options) }),
      });
    }
  }

  /** The environment variables of an instance, the load or the check. */
  variablesOf(name: string): NodeJS.ProcessEnv {
    return { ...this.#shared, ...this.#ofInstances.get(name) };
  }

  close(): void {
    this.#closed.abort();
  }

  #identityOf(name: string): Identity {
    const { ca, certificate, key } = tlsFilesOf(name, this.#files.cluster);
    return { ca: readFileSync(String(ca)), cert: readFileSync(String(certificate)), key: readFileSync(String(key)) };
  }
}
