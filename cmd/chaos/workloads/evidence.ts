// Gathers what the checker needs from the live cluster after the load has stopped: the outcome of every key that is
// still in doubt, and the log, digest and accounts of every node. It performs no checks itself.
import { createHash } from 'node:crypto';
import { mkdir, open, readdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type CallOptions, type CommittedTransaction, Ledgerline, LedgerlineError } from '@ledgerline/client';
import { messageOf } from '../../../consensus/vocabulary/message-of.ts';
import { jsonLine } from '../../../rpc/formats/printable.ts';
import { keyJson, transactionJson } from '../../../rpc/formats/transaction-json.ts';
import { type Call, isWrite } from '../record/calls.ts';
import { readHistory } from '../record/read-run.ts';
import type { RunFiles } from '../record/run-files.ts';
import { LOST_NODE, type Replica, type SiteLoss } from '../record/run-record.ts';
import { withoutLostResult } from '../record/site-loss.ts';
import type { Target } from '../targets/target.ts';
import { ArchiveEvidence, type ReplicaSource } from './archive-evidence.ts';
import { type HistoryKey, Recorder } from './recorder.ts';

/** The timeout of a call, and the idle timeout when reading a log. */
const PROGRESS_MS = 30_000;
const RESOLVES_IN_FLIGHT = 64;
const POLL_MS = 200;

export interface ResolveOptions {
  readonly ledger: Ledgerline;
  /** The histories must have been flushed. */
  readonly files: RunFiles;
  /** Keys without this prefix are left alone, because resolving a key can void it. Default: all keys. */
  readonly prefix?: string | undefined;
  /** The results that the user's commands lost in it are in doubt again. */
  readonly loss?: SiteLoss | undefined;
  /** See `Recorder`. */
  readonly idPrefix?: string;
  readonly record: (call: Call) => void;
  readonly signal: AbortSignal;
}

/** Resolves every key of the histories whose outcome is still unknown. It gives up if the cluster stops responding. */
export async function resolveUnknown({
  ledger,
  files,
  prefix = '',
  loss,
  idPrefix = 'resolve-',
  record,
  signal,
}: ResolveOptions): Promise<void> {
  const recorder = new Recorder(record, idPrefix);
  const pending = (await keysInDoubt(files, loss)).filter(({ key }) => key.startsWith(prefix));
  const work = async (): Promise<void> => {
    for (let next = pending.pop(); next !== undefined && !signal.aborted; next = pending.pop()) {
      const options = { deadlineMs: PROGRESS_MS, signal };
      const isGenerated = next.isGenerated ?? (await isCommittedAsGenerated(ledger, next, options));
      const { error } = await recorder.resolve({ name: 'resolver', ledger }, { ...next, isGenerated }, options);
      // These two errors affect only this key, which may be wrong in the user's history.
      if (error !== undefined && error !== 'INVALID' && error !== 'UNKNOWN_PARTITION') return;
    }
  };
  await Promise.all(Array.from({ length: RESOLVES_IN_FLIGHT }, work));
}

/** The history of a service does not distinguish a generated key from a named key of 32 hexadecimal digits. */
async function isCommittedAsGenerated(ledger: Ledgerline, { key, partition }: HistoryKey, options: CallOptions): Promise<boolean> {
  const lookup = ledger.lookup({ generated: Buffer.from(key, 'hex') }, { ...options, partition, linearizable: true });
  // `resolve` records the failure if the cluster does not respond.
  return lookup.then(
    ({ kind }) => kind !== 'not-yet',
    () => false,
  );
}

/** `isGenerated` is absent if the key may be of either kind. */
async function keysInDoubt(files: RunFiles, loss: SiteLoss | undefined): Promise<HistoryKey[]> {
  const others = (await readdir(files.histories).catch(() => [])).filter((name) => name.endsWith('.ndjson'));
  const inDoubt = new Map<string, HistoryKey>();
  const settled = new Set<string>();
  for (const path of [files.history, ...others.map((name) => join(files.histories, name))]) {
    // The checker reports malformed lines.
    for (const recorded of await readHistory(path, path, [])) {
      const call = path === files.history ? recorded : withoutLostResult(recorded, loss);
      if (!('key' in call)) continue;
      const { key, partition = 1, outcome } = call;
      // The built-in workloads never use a named key of this form, but a user's service may.
      const isHexadecimal = /^[0-9a-f]{32}$/.test(key);
      const kind = isHexadecimal && path !== files.history ? {} : { isGenerated: isHexadecimal };
      if (outcome === 'ok' || outcome === 'declined') settled.add(`${partition}/${key}`);
      else if (outcome === 'unknown' && isWrite(call)) inDoubt.set(`${partition}/${key}`, { key, partition, ...kind });
    }
  }
  return [...inDoubt].filter(([name]) => !settled.has(name)).map(([, one]) => one);
}

export interface CollectOptions {
  readonly target: Pick<Target, 'nodes' | 'directUrl' | 'connectOptions'> & Partial<Pick<Target, 'controls'>>;
  readonly ledger: Ledgerline;
  readonly files: RunFiles;
  readonly prefix: string;
  /** The first offset to read, by partition. Default: 1. */
  readonly from: ReadonlyMap<number, number>;
  /** `lose-site` has replaced the cluster. */
  readonly isRestored?: boolean;
  readonly signal: AbortSignal;
}

/**
 * Writes the log of every node and partition, and `replicas.json`. A node that cannot be read gets an `error`. With an
 * archive, this includes a node that is restored from it.
 */
export async function collectReplicas(options: CollectOptions): Promise<void> {
  const { target, ledger, files, signal, isRestored } = options;
  const { controls = {} } = target;
  const archive = controls.archive && new ArchiveEvidence(controls.archive, { ledger, controls, signal, isRestored });
  const ends = Array.from({ length: ledger.partitions }, (_, at) => {
    const call = { partition: at + 1, deadlineMs: PROGRESS_MS, signal };
    return archive?.markEnd(call) ?? ledger.committedOffset(call);
  });
  // Each node reports a failure as its own `error`.
  await Promise.allSettled(ends);
  const sources = target.nodes().map((id) => ({ name: id, id, ledger, url: target.directUrl(id), connectOptions: target.connectOptions }));
  const replicas = (await Promise.all(sources.map((source) => collectNode(source, ends, options)))).flat();
  try {
    if (archive === undefined) await addDigests(replicas, options);
    else await archive.check(replicas, async (source) => void replicas.push(...(await collectNode(source, ends, options))));
  } finally {
    await writeFile(files.replicas, `${JSON.stringify(replicas, undefined, 2)}\n`);
  }
}

/** `ends` has the last offset to read in each partition. */
async function collectNode(source: ReplicaSource, ends: readonly Promise<number>[], options: CollectOptions): Promise<Replica[]> {
  const replicas: Replica[] = [];
  for (const [at, end] of ends.entries()) {
    const partition = at + 1;
    const from = options.from.get(partition) ?? 1;
    // A node that is down must not cost a timeout for every partition.
    const replica: Replica = { node: source.name, partition, from, to: from - 1, digest: '', accounts: {}, error: replicas.at(-1)?.error };
    replicas.push(replica);
    const path = options.files.log(source.name, partition);
    await mkdir(dirname(path), { recursive: true });
    await writeFile(path, '');
    if (replica.error !== undefined) continue;
    try {
      await copyLog(replica, await end, source, options);
      replica.accounts = await readAccounts(replica, source, options);
      if (options.target.controls?.archive !== undefined) replica.digest = await readLastDigest(replica, source, options);
    } catch (error) {
      replica.error = messageOf(error);
    }
  }
  return replicas;
}

/** Writes the log of partition 1 from this offset on, before `lose-site` destroys it. Returns its last offset. */
export async function collectLostLog(options: Pick<CollectOptions, 'ledger' | 'files' | 'signal'>, from: number): Promise<number> {
  const { ledger, files, signal } = options;
  const end = await ledger.committedOffset({ deadlineMs: PROGRESS_MS, signal });
  await mkdir(dirname(files.log(LOST_NODE, 1)), { recursive: true });
  await copyLog(
    { node: LOST_NODE, partition: 1, from, to: from - 1, digest: '', accounts: {} },
    end,
    { ledger },
    { ...options, prefix: '' },
  );
  return end;
}

/** Advances `replica.to` as it writes. If the node has compacted the start of the range, it also advances `from`. */
async function copyLog(
  replica: Replica,
  end: number,
  { id, ledger }: { readonly id?: string; readonly ledger: Ledgerline },
  { files, prefix, signal }: Pick<CollectOptions, 'files' | 'prefix' | 'signal'>,
): Promise<void> {
  const { node, partition } = replica;
  while (replica.to < end) {
    const file = await open(files.log(node, partition), 'w');
    const tail = ledger.tail({ partition, node: id, from: replica.from, to: end, signal });
    const timer = setTimeout(() => tail.close(), PROGRESS_MS);
    try {
      for await (const { transactions, offset } of tail.pages()) {
        await file.appendFile(transactions.map((transaction) => `${lineOf(transaction, prefix)}\n`).join(''));
        replica.to = offset;
        timer.refresh();
      }
      if (replica.to < end) throw new Error(`${node} served its log only up to offset ${replica.to} of ${end}`);
    } catch (error) {
      const first = LedgerlineError.is(error) && error.code === 'COMPACTED' ? (error.offset ?? 0) : 0;
      if (first <= replica.from) throw error;
      replica.from = Math.min(first, end + 1);
      replica.to = replica.from - 1;
      await file.truncate();
    } finally {
      clearTimeout(timer);
      await file.close();
    }
  }
}

function lineOf(transaction: CommittedTransaction, prefix: string): string {
  const line = transactionJson(transaction, { isExact: true });
  if (prefix === '' || belongsToRun(transaction, prefix)) return jsonLine(line);
  return JSON.stringify({ offset: transaction.offset, sha256: createHash('sha256').update(line).digest('hex') });
}

/** A transaction with a generated key, such as `open`, belongs to the run if everything that it changed does. */
function belongsToRun({ key, balances = {}, created = [], deltas }: CommittedTransaction, prefix: string): boolean {
  const name = keyJson(key);
  if (typeof name === 'string' && name.startsWith(prefix)) return true;
  const stateKeys = deltas.flatMap((delta) => (delta.kind === 'record' ? [] : [Buffer.from(delta.key).toString()]));
  const changed = [...Object.keys(balances), ...created, ...stateKeys];
  return changed.length > 0 && changed.every((id) => id.startsWith(prefix));
}

/** Account reads cannot be pinned to a node, so this uses a client that reaches no other. */
async function readAccounts(
  { partition, to }: Replica,
  source: ReplicaSource,
  { prefix, signal }: CollectOptions,
): Promise<Replica['accounts']> {
  const call = { deadlineMs: PROGRESS_MS, signal };
  await using ledger = await Ledgerline.connect(source.url, { ...source.connectOptions, ...call, onlyGivenAddresses: true });
  const accounts = ledger.accounts({ partition });
  const found = new Map<string, Replica['accounts'][string]>();
  const newer: string[] = [];
  for await (const { id, balance, heldDebits, min, max, offset } of accounts.list({ ...call, prefix: prefix || undefined })) {
    found.set(id, { balance: String(balance), held: String(heldDebits), min: min?.toString() ?? null, max: max?.toString() ?? null });
    if (offset > to) newer.push(id);
  }
  // Other traffic has extended the log, so read the balances as of the last copied offset.
  const past = newer.length === 0 ? [] : await accounts.get(newer, { ...call, asOf: to });
  for (const [at, id] of newer.entries()) {
    const [account, balance] = [found.get(id), past[at]?.balance];
    if (account === undefined || balance === undefined) found.delete(id);
    else account.balance = String(balance);
  }
  return Object.fromEntries(found);
}

/** The chain digest at the last copied transaction. The later entries of a restored node are its own. */
async function readLastDigest({ partition, to }: Replica, { id, ledger }: ReplicaSource, { signal }: CollectOptions): Promise<string> {
  const call = { partition, node: id, deadlineMs: PROGRESS_MS, signal };
  const index = (await ledger.get(to, call))?.index;
  for await (const [entry] of ledger.entries({ ...call, from: index, to: index }))
    if (entry !== undefined && entry.index === index) return Buffer.from(entry.digest).toString('hex');
  return '';
}

/**
 * All digests come from one `status()`, so they are at the same index, which covers the copied logs. Unlike
 * `readLastDigest`, this also works if a partition has no transaction, or has compacted its last one.
 */
async function addDigests(replicas: readonly Replica[], { ledger, signal }: CollectOptions): Promise<void> {
  const readable = replicas.filter(({ error }) => error === undefined);
  const giveUpAt = performance.now() + PROGRESS_MS;
  while (readable.some(({ digest }) => digest === '') && performance.now() < giveUpAt && !signal.aborted) {
    const status = await ledger.status({ signal }).catch(() => undefined);
    for (const replica of readable)
      replica.digest = status?.partitions[replica.partition - 1]?.nodes.find(({ id }) => id === replica.node)?.digest ?? '';
    if (readable.some(({ digest }) => digest === '')) await sleep(POLL_MS);
  }
  for (const replica of readable) if (replica.digest === '') replica.error = `${replica.node} did not report its chain digest`;
}
