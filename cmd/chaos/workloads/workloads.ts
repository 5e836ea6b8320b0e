// Starts and stops the built-in workloads: connects their clients, divides the rate among them, and reports errors that
// no fault explains.
import { type ErrorCode, Ledgerline } from '@ledgerline/client';
import { defined } from '../../../consensus/vocabulary/assert.ts';
import { messageOf } from '../../../consensus/vocabulary/message-of.ts';
import { Random } from '../../shared/random.ts';
import { type Call, now } from '../record/calls.ts';
import type { RecordEvent } from '../record/run-record.ts';
import type { Target } from '../targets/target.ts';
import { startBank } from './bank.ts';
import { Driver } from './driver.ts';
import type { GatewayAddress } from './gateway-client.ts';
import { startListAppend } from './list-append.ts';
import { startLog } from './log.ts';
import { startReaders } from './readers.ts';
import { type Client, Recorder } from './recorder.ts';
import type { Workload, WorkloadContext } from './workload.ts';

const WORKLOADS = new Map<string, (context: WorkloadContext) => Promise<Workload>>([
  ['bank', startBank],
  ['list-append', startListAppend],
  ['log', startLog],
]);

export const WORKLOAD_NAMES: readonly string[] = [...WORKLOADS.keys()];

const DEFAULT_CLIENTS = 3;
const DEFAULT_ACCOUNTS = 10;
const CONNECT_MS = 30_000;
/** The delay before a background operation runs again. */
const RESTART_MS = 100;
/** The number of distinct errors that are reported. */
const ERRORS_MAX = 10;
/** A correct cluster never returns these to the workloads, which always send the same request under a key. */
const VIOLATION_CODES: readonly string[] = ['PROTOCOL', 'KEY_REUSED', 'OTHER_HISTORY'] satisfies ErrorCode[];
/** These errors mean that the run is misconfigured, and tests less than it claims. */
const SETUP_CODES: readonly string[] = ['INVALID', 'TOO_LARGE', 'FORBIDDEN', 'VERSION_SKEW', 'WRONG_CLUSTER'] satisfies ErrorCode[];
/** The same, for the responses of a gateway. */
const SETUP_STATUSES: readonly number[] = [400, 401, 403, 404, 405, 413, 415, 421];

export interface WorkloadOptions {
  /** A subset of `WORKLOAD_NAMES`. */
  readonly names: readonly string[];
  readonly target: Pick<Target, 'url' | 'connectOptions' | 'nodes'>;
  /** Operations per second, over all workloads. An operation is one or a few calls. */
  readonly rate: number;
  readonly seed: number;
  /** At most 40 bytes, so that every key stays within 64. */
  readonly prefix: string;
  /** The number of connections that write. Default: 3. */
  readonly clients?: number | undefined;
  /** The number of customer accounts of `bank`, at least 2. Default: 10. */
  readonly accounts?: number | undefined;
  /** Sends `bank` through these gateways. */
  readonly gateway?: GatewayAddress | undefined;
  readonly record: (call: Call) => void;
  readonly recordEvent: RecordEvent;
}

export interface Workloads {
  /** Waits for the calls in flight, and closes the clients. Idempotent. */
  stop(): Promise<void>;
}

/** Resolves once the workloads are set up and their load has started. Rejects if the set-up fails. */
export async function startWorkloads(options: WorkloadOptions): Promise<Workloads> {
  const { names, target, rate, prefix, gateway, recordEvent } = options;
  const problems = new Problems(recordEvent);
  const recorder = new Recorder((call) => {
    options.record(call);
    problems.inspect(call);
  });
  const stopping = new AbortController();
  const connected: Client[] = [];
  const close = () => Promise.all(connected.map(({ ledger }) => ledger.close()));
  const connect = async (name: string): Promise<Client> => {
    const ledger = await Ledgerline.connect(target.url, { ...target.connectOptions, name: `chaos-${name}`, deadlineMs: CONNECT_MS });
    connected.push({ name, ledger });
    return { name, ledger };
  };
  const workloads: { readonly workload: Workload; readonly random: Random }[] = [];
  try {
    const reader = await connect('reader');
    const clients: Client[] = [];
    while (clients.length < (options.clients ?? DEFAULT_CLIENTS)) clients.push(await connect(`client-${clients.length + 1}`));
    const shared = { runPrefix: prefix, gateway, clients, reader, recorder, accounts: options.accounts ?? DEFAULT_ACCOUNTS };
    const selected = names.map((name) => [name, defined(WORKLOADS.get(name), `the workload ${name}`)] as const);
    for (const [name, start] of [...selected, ['readers', startReaders] as const]) {
      const random = new Random(options.seed).fork(name);
      const context = { ...shared, prefix: `${prefix}${name}/`, random, signal: stopping.signal, nodes: () => target.nodes() };
      workloads.push({ workload: await start(context), random });
    }
  } catch (error) {
    await close();
    throw error;
  }

  recordEvent({ kind: 'load', time: now(), state: 'started' });
  const driver = new Driver((error) => problems.report(`a workload failed: ${messageOf(error)}`));
  for (const { workload, random } of workloads) {
    for (const [at, { share, ...loop }] of workload.loops.entries())
      driver.startOpenLoop({ ...loop, rate: (rate * share) / names.length, random: random.fork(`loop ${at}`) });
    for (const operation of workload.background ?? []) driver.startClosedLoop({ operation, thinkTimeMs: RESTART_MS });
  }
  const stop = async (): Promise<void> => {
    recordEvent({ kind: 'load', time: now(), state: 'stopped' });
    stopping.abort();
    await driver.stop();
    await close();
  };
  let stopped: Promise<void> | undefined;
  return { stop: () => (stopped ??= stop()) };
}

/** Records each distinct problem once. */
class Problems {
  readonly #recordEvent: RecordEvent;
  readonly #reported = new Set<string>();
  #hasViolation = false;

  constructor(recordEvent: RecordEvent) {
    this.#recordEvent = recordEvent;
  }

  inspect({ id, op, error = '', status = 0 }: Call): void {
    if (SETUP_CODES.includes(error) || SETUP_STATUSES.includes(status)) this.report(`a call of a workload (${op}) failed with ${error}`);
    // No fault explains an internal error of a gateway.
    if ((!VIOLATION_CODES.includes(error) && status !== 500) || this.#hasViolation) return;
    this.#hasViolation = true;
    const detail = `call ${id} (${op}) failed with ${error}, which a correct cluster never returns to this workload`;
    this.#recordEvent({ kind: 'check', time: now(), name: 'responses', title: 'Every response was valid', passed: false, detail });
  }

  report(message: string): void {
    if (this.#reported.has(message) || this.#reported.size >= ERRORS_MAX) return;
    this.#reported.add(message);
    this.#recordEvent({ kind: 'error', time: now(), message });
  }
}
