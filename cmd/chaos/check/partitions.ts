// Checks each partition: compares its replicas, and replays one of their logs through all checks in a single pass.
import type { Call } from '../record/calls.ts';
import type { Replica } from '../record/run-record.ts';
import { Accounts } from './accounts.ts';
import { Budgets } from './budgets.ts';
import { checkDecline } from './declines.ts';
import { addTo, type Evidence, type History } from './evidence.ts';
import type { Findings } from './findings.ts';
import { type Intents, Keys } from './keys.ts';
import { Lists } from './lists.ts';
import { keyOf, logName, parseLogLine, type Transaction } from './log-lines.ts';
import { Refunds } from './refunds.ts';
import { ReplayedLog, type Scope } from './replayed-log.ts';
import { compareReplicas, type ReferenceLog } from './replicas.ts';
import { SerialOrder } from './serial-order.ts';
import { Sources } from './sources.ts';
import { checkTails } from './tails.ts';
import { UniqueTags } from './unique-tags.ts';

/** Returns the number of writes whose outcome is still unknown. */
export function checkPartitions(evidence: Evidence, history: History, findings: Findings): number {
  const byPartition = new Map<number, Call[]>(
    [1, ...evidence.replicas.map(({ partition }) => partition)].map((partition) => [partition, []]),
  );
  for (const call of history.calls) addTo(byPartition, call.partition ?? 1, call);
  const intents: Intents = new Map();
  const uniqueTags = new UniqueTags(evidence.run.uniqueTags ?? [], findings);
  const scopedCallers = new Set(evidence.run.application?.grants?.map(({ name }) => name));
  // A replay counts payments at their first time, and the pause enforces no budget.
  const checksBudgets = !evidence.events.some(({ kind }) => kind === 'site-loss');
  let unresolved = 0;
  for (const [partition, calls] of byPartition) {
    const replicas = evidence.replicas.filter((replica) => replica.partition === partition);
    if (replicas.length === 0) findings.doubt('replicas', `No log of partition ${partition} was collected`);
    // Without a log, the receipts can still contradict each other.
    const absent: Replica = { node: '', partition, from: 1, to: 0, digest: '', accounts: {}, error: 'not collected' };
    const reference = compareReplicas(replicas, evidence, findings) ?? { replica: absent, lineCount: 0 };
    const scope = { calls, history, findings, scopedCallers, log: new ReplayedLog(reference.replica, calls, evidence.run, history) };
    const order = new SerialOrder(scope);
    const accounts = new Accounts(scope, reference.replica.accounts);
    const refunds = new Refunds(scope, accounts);
    const keys = new Keys(scope, order, refunds);
    const sources = new Sources(scope, accounts);
    const budgets = checksBudgets ? new Budgets(scope, accounts) : undefined;
    const lists = new Lists(scope, keys);
    replay(reference, evidence, scope, (key, transaction, line) => {
      const request = keys.replay(key, transaction, line);
      if (request !== undefined) checkDecline(request, transaction, { scope, accounts, refunds, sources });
      sources.check(transaction, request);
      budgets?.replay(transaction, request);
      accounts.replay(transaction, request);
      refunds.replay(key, transaction, request);
      lists.replay(transaction, request);
      uniqueTags.replay(transaction, { node: reference.replica.node, partition, offset: transaction.offset });
    });
    unresolved += keys.finish(intents);
    accounts.finish(replicas);
    lists.finish();
    order.check({
      observations: (call) =>
        call.op === 'read-lists'
          ? lists.observations(call.lists ?? {})
          : accounts.observations(('balances' in call && call.balances) || {}),
      abortedRead: (call) => lists.abortedRead(call),
    });
    checkTails(scope);
  }
  uniqueTags.finish();
  return unresolved;
}

/** Stops at the first line that is malformed. */
function replay(
  { replica: { node, partition }, lineCount }: ReferenceLog,
  evidence: Evidence,
  { log, findings }: Scope,
  visit: (key: string, transaction: Transaction, line: string) => void,
): void {
  if (lineCount === 0) return;
  let number = 0;
  for (const line of evidence.log(node, partition)) {
    const parsed = parseLogLine(line);
    number++;
    if ('problem' in parsed) {
      findings.doubt('replicas', `${logName(node, partition)}, line ${number}: ${parsed.problem}`);
      return;
    }
    // An out-of-order offset has already been reported as a gap.
    if (parsed.value.offset > log.last) {
      if ('sha256' in parsed.value) log.append(parsed.value.offset, null);
      else {
        const key = keyOf(parsed.value);
        log.append(parsed.value.offset, key);
        visit(key, parsed.value, line);
      }
    }
    if (number === lineCount) return;
  }
}
