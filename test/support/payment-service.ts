// Drives the example payment service over HTTP: its processes, clients that retry until they get a response, and an
// audit that compares the ledger with those responses.
import assert from 'node:assert/strict';
import { cpSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Ledgerline } from '@ledgerline/client';
import { type CleanupScope, temporaryDirectory } from './processes.ts';
import { WatchedProcess } from './watched-process.ts';

export const SERVICE_DIRECTORY = join(process.cwd(), 'build/client-sdk/examples/payment-service');
const USERS = ['alice', 'bob', 'carol', 'dave'];
const ATTEMPT_MS = 15_000;
/** Clients pause between requests, because the test is about crashes, not throughput. */
const PAUSE_MS = 20;

export interface Answer {
  readonly status: number;
  readonly body: unknown;
}

export interface Request {
  readonly route: string;
  readonly key: string;
  readonly body: { from?: string; to?: string; cents?: number; hold?: string; payment?: string };
}

/** Starts one instance of the service on a free port. Cleanup kills it. */
export async function startService(scope: CleanupScope, environment: NodeJS.ProcessEnv, directory = SERVICE_DIRECTORY): Promise<Endpoint> {
  const env = { ...process.env, PORT: '0', ...environment };
  const service = new WatchedProcess(scope, [process.execPath, join(directory, 'service.js')], { env, stopSignal: 'SIGKILL' });
  const port = await service.waitFor((out) => /port: (\d+)/.exec(out)?.[1] ?? assert.fail('it has printed no port'));
  return new Endpoint(`http://127.0.0.1:${port}`);
}

/** Copies the service with a planted bug: it makes a new idempotency key for each attempt. Returns its directory. */
export async function serviceWithNewKeys(scope: CleanupScope): Promise<string> {
  const directory = await temporaryDirectory(scope);
  cpSync(SERVICE_DIRECTORY, directory, { recursive: true });
  symlinkSync(join(process.cwd(), 'node_modules'), join(directory, 'node_modules'));
  writeFileSync(join(directory, 'package.json'), '{"type":"module"}\n');
  let code = readFileSync(join(directory, 'payments.js'), 'utf8');
  for (const call of ["{ type: 'transfer.v1', key,", 'transact({ type, key,']) {
    assert.ok(code.includes(call), call);
    code = code.replace(call, call.replace('key,', 'key: crypto.randomUUID(),'));
  }
  writeFileSync(join(directory, 'payments.js'), code);
  return directory;
}

/** The URL of an instance, or of a load balancer. */
export class Endpoint {
  readonly #url: string;

  constructor(url: string) {
    this.#url = url;
  }

  /** Resolves to status 0 if there was no response. */
  async fetch(path: string, init: RequestInit = {}): Promise<Answer> {
    try {
      const response = await fetch(`${this.#url}${path}`, { ...init, signal: AbortSignal.timeout(ATTEMPT_MS) });
      return { status: response.status, body: await response.json() };
    } catch {
      return { status: 0, body: undefined };
    }
  }

  post(route: string, key: string, body: unknown): Promise<Answer> {
    return this.fetch(`/${route}`, { method: 'POST', headers: { 'idempotency-key': key }, body: JSON.stringify(body) });
  }
}

/** Concurrent clients, and their records of every request with its answer. */
export class Clients {
  readonly records: (Request & { readonly answer: Answer })[] = [];
  readonly #service: Endpoint;
  readonly #random: () => number;
  readonly #payments: string[] = [];
  readonly #holds: string[] = [];
  #count = 0;

  constructor(service: Endpoint, random: () => number) {
    this.#service = service;
    this.#random = random;
  }

  /** Funds the users, then sends random requests from eight clients until `isDone`. */
  async run(isDone: () => boolean): Promise<void> {
    for (const to of USERS) await this.#send({ route: 'deposits', body: { to, cents: 1000 } });
    const client = async (): Promise<void> => {
      while (!isDone()) {
        await this.#send(this.#next());
        await sleep(PAUSE_MS);
      }
    };
    await Promise.all(Array.from({ length: 8 }, client));
  }

  /** Retries until the response has a status below 500. */
  async answerOf(call: (service: Endpoint) => Promise<Answer>): Promise<Answer> {
    for (;;) {
      const answer = await call(this.#service);
      if (answer.status > 0 && answer.status < 500) return answer;
      await sleep(50);
    }
  }

  async #send({ route, body }: Omit<Request, 'key'>): Promise<void> {
    const key = `request-${++this.#count}`;
    const post = (): Promise<Answer> => this.answerOf((service) => service.post(route, key, body));
    // An impatient client retries while its first attempt is still in flight.
    const [answer, retry = answer] = await Promise.all([post(), ...(this.#random() < 0.2 ? [post()] : [])]);
    this.records.push({ route, key, body, answer });
    if (retry !== answer) this.records.push({ route: 'retry', key, body, answer: retry });
    if (answer.status !== 200) return;
    if (route === 'holds') this.#holds.push(key);
    if (route === 'payments' || route === 'captures') this.#payments.push(key);
  }

  /** Captures, releases and refunds pick among the newest ids, so that they race with each other. */
  #next(): Omit<Request, 'key'> {
    const from = this.#pick(USERS);
    const to = this.#pick(USERS.filter((name) => name !== from));
    const cents = 1 + Math.floor(this.#random() * 400);
    const part = this.#random() < 0.7 ? { cents: Math.ceil(cents / 3) } : {};
    const hold = this.#pick([...this.#holds.slice(-3), 'unknown']);
    const payment = this.#pick([...this.#payments.slice(-3), 'unknown']);
    return this.#pick([
      { route: 'deposits', body: { to, cents: Math.ceil(cents / 10) } },
      ...['transfers', 'payments', 'holds'].map((route) => ({ route, body: { from, to, cents } })),
      { route: 'captures', body: { hold, ...part } },
      { route: 'releases', body: { hold } },
      { route: 'refunds', body: { payment, ...part } },
      { route: 'refunds', body: { payment, ...part } },
    ]);
  }

  #pick<T>(list: readonly T[]): T {
    return list[Math.floor(this.#random() * list.length)] ?? assert.fail('an empty list');
  }
}

export interface Movement {
  readonly key: string;
  readonly route: string;
  readonly from: string;
  readonly to: string;
  readonly cents: number;
}

/**
 * The money that must have moved, and the holds that must be open, derived from the clients' records. The ledger gives
 * only the order of the refunds, on which the rounding of their fee shares depends.
 */
export async function booksOf({ records }: Clients, ledger: Ledgerline): Promise<{ movements: Movement[]; openHolds: Request['body'][] }> {
  const offsets = new Map<unknown, number>();
  for await (const { key, offset } of ledger.accounts().transactions()) offsets.set(key, offset);
  const accepted = new Map(records.filter(({ route, answer }) => route !== 'retry' && answer.status === 200).map((one) => [one.key, one]));
  /** Fills in what a capture takes from its hold, and a refund from its payment. */
  const termsOf = (key = ''): { from: string; to: string; cents: number } => {
    const { route, body } = accepted.get(key) ?? assert.fail(`${key} was used, but not accepted`);
    if (route === 'captures') return { ...termsOf(body.hold), ...body };
    if (route === 'refunds') return { ...termsOf(body.payment), ...body };
    return { from: 'bank', to: '', cents: 0, ...body };
  };
  const movements: Movement[] = [];
  const ended = new Set<string | undefined>();
  const refunded = new Map<string | undefined, number>();
  for (const { key, route, body } of [...accepted.values()].sort((a, b) => (offsets.get(a.key) ?? 0) - (offsets.get(b.key) ?? 0))) {
    if (body.hold !== undefined) {
      assert.ok(!ended.has(body.hold), `${body.hold} was ended twice`);
      ended.add(body.hold);
    }
    if (route === 'holds' || route === 'releases') continue;
    const { from, to, cents } = termsOf(key);
    const paid = termsOf(body.payment ?? key).cents;
    const fee = Math.floor((paid * 3) / 100);
    if (route === 'refunds') {
      const before = refunded.get(body.payment) ?? 0;
      const after = body.cents === undefined ? paid : before + cents;
      refunded.set(body.payment, after);
      assert.ok(before < after && after <= paid, `${body.payment} was refunded by more than was paid`);
      const share = Math.floor((fee * after) / paid) - Math.floor((fee * before) / paid);
      if (share > 0 || after - before === paid) movements.push({ key, route, from: 'fees', to, cents: share });
      movements.push({ key, route, from: to, to: from, cents: after - before });
    } else movements.push({ key, route, from, to, cents });
    if (route === 'payments' || route === 'captures') movements.push({ key, route, from: to, to: 'fees', cents: fee });
  }
  const openHolds = [...accepted.values()].filter(({ key, route }) => route === 'holds' && !ended.has(key)).map(({ body }) => body);
  return { movements, openHolds };
}

/** Throws unless the ledger holds each accepted request exactly once, and nothing else. */
export async function audit(clients: Clients, ledger: Ledgerline): Promise<void> {
  const { movements, openHolds } = await booksOf(clients, ledger);
  const get = async (path: string): Promise<unknown> => (await clients.answerOf((service) => service.fetch(path))).body;
  const sum = (list: readonly { readonly cents?: number }[]): number => list.reduce((total, { cents = 0 }) => total + cents, 0);
  const linesOf = (name: string) => [
    ...movements.filter(({ from }) => from === name).map(({ key, to, cents }) => ({ key, counterparty: to, cents: -cents })),
    ...movements.filter(({ to }) => to === name).map(({ key, from, cents }) => ({ key, counterparty: from, cents })),
  ];
  for (const name of USERS) {
    const balance = sum(linesOf(name));
    const available = balance - sum(openHolds.filter(({ from }) => from === name));
    assert.deepEqual(
      await get(`/balances/${name}`),
      { balance: `${balance}`, available: `${available}` },
      `the balance of ${name} is wrong`,
    );
  }
  for (const name of USERS) {
    const lines: { id: string; counterparty: string; cents: string; balance: string; cursor: string }[] = [];
    for (let count = -1; count < lines.length; ) {
      count = lines.length;
      lines.push(...((await get(`/accounts/${name}${count === 0 ? '' : `?after=${lines.at(-1)?.cursor}`}`)) as typeof lines));
    }
    assert.deepEqual(
      lines.map(({ id, counterparty, cents }) => `${id} ${counterparty} ${cents}`).sort(),
      linesOf(name)
        .map(({ key, counterparty, cents }) => `${key} ${counterparty} ${cents}`)
        .sort(),
    );
    let running = 0;
    for (const line of lines) {
      running += Number(line.cents);
      assert.equal(Number(line.balance), running);
      assert.ok(running >= 0, `${name} was overdrawn by ${line.id}`);
    }
  }
  const accounts = ledger.accounts();
  for (const name of ['bank', 'fees']) assert.equal((await accounts.get(name))?.balance, BigInt(sum(linesOf(name))));
  const { assets } = await accounts.totals();
  const moved = BigInt(sum(movements));
  assert.deepEqual(assets['EUR/2'], { debits: moved, credits: moved, balance: 0n });

  const first = new Map<string, Answer>();
  for (const { key, answer } of clients.records) {
    assert.ok(answer.status === 200 || answer.status === 409, `${key}: ${JSON.stringify(answer)}`);
    assert.deepEqual(answer, first.get(key) ?? answer, `${key} has two different responses`);
    first.set(key, answer);
  }
}
