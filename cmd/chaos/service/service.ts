// The instances of a service behind their load balancer, and the check that none of them crashed. The service is the
// user's, or the gateway.
import { freePorts } from '../../testkit/dev-cluster.ts';
import { now } from '../record/calls.ts';
import type { RecordEvent } from '../record/run-record.ts';
import { Instance } from './instance.ts';
import type { Limits } from './limits.ts';
import { type Interception, LoadBalancer } from './load-balancer.ts';
import type { ShellProcess } from './shell-process.ts';

export interface ServiceOptions {
  /** The name of its check, and the prefix of the names of its instances. */
  readonly kind: 'service' | 'gateway';
  readonly count: number;
  readonly hasLoad: boolean;
  readonly limits: Limits;
  readonly record: RecordEvent;
  /** Called when an instance cannot be restarted. */
  onFailure(message: string): void;
  /** Runs the service's command. `start` counts the starts of this instance, from 1. */
  spawn(name: string, start: number, variables: Record<string, string>): ShellProcess;
}

export class Service {
  /** When all instances had become ready, by `performance.now()`. */
  launchedAt: number | undefined;
  readonly #options: ServiceOptions;
  #instances: readonly Instance[] = [];
  #balancer: LoadBalancer | undefined;
  #firstCrash: string | undefined;
  #crashes = 0;
  /** The last `intercept` caught no request. If the load has never connected, later calls return without waiting. */
  #isIdle = false;
  #isClosed = false;

  constructor(options: ServiceOptions) {
    this.#options = options;
  }

  /** Starts all instances, and throws if one exits. Returns the environment variables with the service's URLs. */
  async launch(): Promise<Record<string, string>> {
    const { kind, count } = this.#options;
    const [balancerPort = 0, ...ports] = await freePorts(count + 1);
    if (this.#isClosed) return {};
    this.#instances = ports.map((port, at) => this.#createInstance(at + 1, port));
    this.#balancer = new LoadBalancer(this.#instances);
    const launches = this.#instances.map(async (instance) => {
      const problem = await instance.launch();
      if (problem === undefined || this.#isClosed) return;
      const advice = kind === 'service' ? ' (it must stay in the foreground, and take its port from PORT)' : '';
      throw new Error(`The ${kind} did not start${advice}: ${problem}`);
    });
    await Promise.all([this.#balancer.listen(balancerPort), ...launches]);
    this.launchedAt = performance.now();
    const urlOf = (port: number): string => `http://127.0.0.1:${port}`;
    return { CHAOS_SERVICE_URL: urlOf(balancerPort), CHAOS_INSTANCE_URLS: ports.map(urlOf).join(',') };
  }

  /** Absent before `launch`. */
  get balancer(): Pick<LoadBalancer, 'unhealthy' | 'streamingBackend' | 'capture'> | undefined {
    return this.#balancer;
  }

  /** Such as `service-1` and `gateway-2`. */
  names(): readonly string[] {
    return Array.from({ length: this.#options.count }, (_, at) => `${this.#options.kind}-${at + 1}`);
  }

  instance(name: string): Instance {
    const instance = this.#instances.find((one) => one.name === name);
    if (instance === undefined) throw new RangeError(`there is no instance ${name}`);
    return instance;
  }

  /**
   * Waits for the load generator's next request or response, and returns the instance that handles it. A response is
   * discarded, so the caller must kill that instance. Returns `undefined` if there is none within the limit.
   */
  async intercept(interception: Interception): Promise<string | undefined> {
    const balancer = this.#balancer;
    if (balancer === undefined || !this.#options.hasLoad) return undefined;
    if (balancer.counts.connections === 0 && (this.#isIdle || !(await this.#hasPort()))) return undefined;
    const name = await balancer.intercept(interception);
    this.#isIdle = name === undefined;
    return name;
  }

  /** The number of the load generator's connections that are waiting for a response from the instance. */
  inFlight(name: string): number {
    return this.#balancer?.inFlight(name) ?? 0;
  }

  /** See `Instance.ensureRunning`. */
  async heal(isExcused?: () => boolean): Promise<void> {
    if (this.launchedAt === undefined) return;
    for (const instance of this.#instances) instance.resume();
    await Promise.all(this.#instances.map((instance) => instance.ensureRunning(isExcused)));
  }

  /** Returns an error message if the load has tried to connect, but no instance has ever opened its port. */
  async unreachable(): Promise<string | undefined> {
    if ((this.#balancer?.counts.connections ?? 0) === 0 || (await this.#hasPort())) return undefined;
    return `The load cannot reach the service, because no instance listens on PORT. ${this.#instances[0]?.quoteOutput()}`;
  }

  recordCrashes(): void {
    if (this.launchedAt === undefined) return;
    const { kind, count, record } = this.#options;
    const passed = this.#firstCrash === undefined;
    const detail = passed
      ? `Instances: ${count}. Requests through the load balancer: ${this.#balancer?.counts.requests ?? 0}.`
      : `${this.#crashes > 1 ? `The first of ${this.#crashes} crashes: ` : ''}${this.#firstCrash}`;
    record({ kind: 'check', time: now(), name: kind, title: `No instance of the ${kind} crashed`, passed, detail });
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#balancer?.close();
    await Promise.all(this.#instances.map((instance) => instance.close()));
  }

  #createInstance(number: number, port: number): Instance {
    const { kind, limits, record, onFailure, spawn } = this.#options;
    const name = `${kind}-${number}`;
    return new Instance({
      name,
      subject: `The ${kind}`,
      port,
      limits,
      spawn: (start) => spawn(name, start, { PORT: `${port}`, CHAOS_INSTANCE: `${number}` }),
      onState: (state) => record({ kind: 'instance', time: now(), name, state }),
      onCrash: (message) => {
        this.#crashes++;
        this.#firstCrash ??= message;
      },
      onFailure,
    });
  }

  async #hasPort(): Promise<boolean> {
    return (await Promise.all(this.#instances.map((instance) => instance.hasPort()))).includes(true);
  }
}
