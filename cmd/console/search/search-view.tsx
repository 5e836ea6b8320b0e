// The results of a search. A text that matches several kinds of things shows all of them.
import { HoldFigures } from '../accounts/hold-view.tsx';
import { useIsScoped } from '../api/caller.ts';
import { isTransient } from '../api/http.ts';
import { type Resource, useResource } from '../api/use-resource.ts';
import { LogTable } from '../log/log-table.tsx';
import { Explanation } from '../transactions/explanation.tsx';
import { asLogged } from '../transactions/read-transaction.ts';
import { TransactionCard } from '../transactions/transaction-card.tsx';
import { hasOpenHold, Verdict, verdictOf } from '../transactions/verdict.tsx';
import { Card, PageHeading, ProblemNotice, Table } from '../ui/page.tsx';
import { Pager } from '../ui/pager.tsx';
import { linkTo, type Route } from '../ui/route.ts';
import { AccountLink, Amount, HoldLink, StatusBadge } from '../ui/values.tsx';
import {
  type AccountMatches,
  type Findings,
  findAccounts,
  findHolds,
  findSimilarAccounts,
  findTagged,
  findTransactions,
  otherSpellings,
  type Search,
  type TagMatches,
  type TransactionFindings,
  type TransactionMatch,
} from './search.ts';

/** The search repeats at this interval until the key has a final outcome. */
const REPEAT_MS = 2000;
const KEY_ABSENT = 'No transaction has this idempotency key so far. One that is in flight can still commit.';
const REFUSED = {
  title: 'Outside your grant',
  text: 'A lookup of this idempotency key was refused, so a payment with this key may have been made.',
};

interface Read {
  readonly readAt: number | undefined;
}

type Where = (partition: number) => string;

export function SearchView({ text, partitions, route }: Pick<Search, 'text' | 'partitions'> & { readonly route: Route }) {
  const key = `${partitions} ${text}`;
  const isScoped = useIsScoped();
  const search = { text, partitions, isScoped };
  const transactions = useResource(
    key,
    (signal) => findTransactions({ ...search, signal }),
    (found) => (isSettled(found) ? retryMs(found) : repeatMs(found)),
  );
  // This can be slow after a restart, so the verdict does not wait for it, and only a failure repeats it.
  const accounts = useResource(key, (signal) => findAccounts({ ...search, signal }), retryMs);
  const tagged = useResource(`${key} ${route.query}`, (signal) => findTagged({ ...search, signal }, route.query), repeatMs);
  const holds = useResource(key, (signal) => findHolds({ ...search, signal }), repeatMs);
  const where: Where = (partition) => (partitions.length > 1 ? ` in partition ${partition}` : '');
  const findings = [transactions, holds, tagged, accounts].map(({ value }) => value);
  const count = findings.reduce((sum, found) => sum + (found?.matches.length ?? 0), 0);
  const problem = findings.find((found) => found?.problem !== undefined)?.problem;
  const [byKey = [], byOffset = []] = ['key', 'offset'].map((kind) => transactions.value?.matches.filter(({ by }) => by === kind));
  const isKeyAbsent = transactions.value !== undefined && transactions.value.problem === undefined && byKey.length === 0;
  const isUnmatched = isKeyAbsent && !findings.includes(undefined) && count === byOffset.length;
  // These are only suggestions, so their failure is not reported.
  const similar = useResource(`${key} ${isUnmatched}`, async (signal) =>
    isUnmatched ? (await findSimilarAccounts({ ...search, signal })).matches : [],
  );
  const hasMatch = count > 0 || Boolean(similar.value?.length);
  const isNotFound = isUnmatched && !hasMatch && similar.value !== undefined && problem === undefined;
  const isRefused = transactions.value?.hasRefusal === true;
  const { readAt } = transactions;
  return (
    <>
      <PageHeading title={text} above="Search results" />
      <p class="visually-hidden" role="status">
        {isNotFound ? (isRefused ? REFUSED.title : 'Not found') : byKey.map(({ outcome }) => verdictOf(outcome).title).join(', ')}
      </p>
      <ProblemNotice problem={problem} />
      {isUnmatched && <Spellings text={text} />}
      {isNotFound && (isRefused ? <Refused readAt={readAt} /> : <NotFound readAt={readAt} />)}
      <KeyMatches transactions={transactions} isLabelled={byOffset.length > 0 || byKey.length > 1 || partitions.length > 1} where={where} />
      {accounts.value?.matches.map((matches) => (
        <Accounts title={`Accounts${where(matches.partition)}`} matches={matches} readAt={accounts.readAt} />
      ))}
      {similar.value?.map((matches) => (
        <Accounts title={`Accounts with a similar id${where(matches.partition)}`} matches={matches} readAt={similar.readAt} />
      ))}
      {/* A match of another kind must not be mistaken for the outcome of a key with the same text. */}
      {isKeyAbsent && (hasMatch || problem !== undefined) && <p class="match">{isRefused ? REFUSED.text : KEY_ABSENT}</p>}
      {byOffset.map(({ outcome }) => (
        <OffsetMatch key={outcome.partition} outcome={outcome} where={where(outcome.partition)} />
      ))}
      {holds.value?.matches.map((hold) => (
        <div key={`${hold.partition} ${hold.id}`}>
          <p class="match">
            <strong>The hold with this id{where(hold.partition)}</strong>, placed at offset {hold.offset}. See the history of{' '}
            <HoldLink id={hold.id} partition={hold.partition} />.
          </p>
          <HoldFigures hold={hold} partition={hold.partition} readAt={holds.readAt} />
        </div>
      ))}
      {tagged.value?.matches.map((matches) => (
        <Tagged key={matches.parameter} where={where} matches={matches} route={route} readAt={tagged.readAt} />
      ))}
      {(transactions.value === undefined || (!hasMatch && !isNotFound && problem === undefined)) && <p class="loading">Searching…</p>}
    </>
  );
}

/** Whether the key is void, but another partition, which the user may read, can still commit it. */
function isPartlyVoid({ matches: [first], unused, hasRefusal }: TransactionFindings): boolean {
  return first?.by === 'key' && verdictOf(first.outcome).title === 'Void' && unused.length > 0 && !hasRefusal;
}

function isSettled(found: TransactionFindings): boolean {
  const keyed = found.matches.filter(({ by }) => by === 'key');
  return keyed.length > 0 && !isPartlyVoid(found) && !keyed.some(({ outcome }) => hasOpenHold(outcome));
}

function repeatMs({ isForbidden }: Findings<unknown>): number | undefined {
  return isForbidden ? undefined : REPEAT_MS;
}

function retryMs({ problem }: Findings<unknown>): number | undefined {
  return problem !== undefined && isTransient(problem) ? REPEAT_MS : undefined;
}

interface KeyMatchesProps {
  readonly transactions: Resource<TransactionFindings>;
  readonly isLabelled: boolean;
  readonly where: Where;
}

function KeyMatches({ transactions: { value: found, readAt }, isLabelled, where }: KeyMatchesProps) {
  return found?.matches
    .filter(({ by }) => by === 'key')
    .map((match) => (
      <div key={`${match.outcome.partition} ${match.outcome.offset}`}>
        {isPartlyVoid(found) && (
          <p class="notice unsure">
            <strong>This key is not void in partition {found.unused.join(' or ')},</strong> where a payment can still commit. Unless it was
            sent only to partition {match.outcome.partition}, resolve the key without a partition before you pay again.
          </p>
        )}
        {isLabelled && (
          <p class="match">
            <strong>The transaction with this idempotency key{where(match.outcome.partition)}</strong>
          </p>
        )}
        <Match {...match} readAt={readAt} />
      </div>
    ));
}

function Match({ outcome, transaction, readAt }: TransactionMatch & Read) {
  if (transaction !== undefined) return <TransactionCard transaction={transaction} readAt={readAt} />;
  return (
    <section class="card">
      <Verdict {...verdictOf(outcome)} readAt={readAt}>
        {outcome.isVoid && <Explanation outcome={outcome} assetOf={() => undefined} />} The details of the transaction at offset{' '}
        {outcome.offset} are unavailable.
      </Verdict>
    </section>
  );
}

/** Shows no verdict: the number may be that of an order, which has nothing to do with this transaction. */
function OffsetMatch({ outcome: { offset, partition }, where }: Pick<TransactionMatch, 'outcome'> & { readonly where: string }) {
  return (
    <p class="match">
      <a href={linkTo(`transactions/${offset}`, { partition })}>The transaction at this offset{where}</a>. An offset is a position in the
      log. To find an order or an invoice, search for its tag, such as <code>order:{offset}</code>.
    </p>
  );
}

/** Names are compared byte for byte, so the other spelling is another key, and is only offered. */
function Spellings({ text }: { readonly text: string }) {
  return otherSpellings(text).map((other) => (
    <p class="notice neutral">
      Accents can be written in two ways that look the same, but do not match each other.{' '}
      <a href={linkTo('', { q: other })}>Search with {other === text.normalize() ? 'composed' : 'decomposed'} accents</a>.
    </p>
  ));
}

function Refused({ readAt }: Read) {
  return (
    <section class="card">
      <Verdict tone="unsure" title={REFUSED.title} readAt={readAt}>
        {REFUSED.text} Only what your grant covers was searched, and nothing there matches.
      </Verdict>
      <p class="card-body muted">
        <strong>Do not pay again under a new key.</strong> You can look up only the keys that your grant covers, in partitions where you
        have a grant. Check the statement of an account that you can read, or ask a user with the role <code>reader</code> to search.
      </p>
    </section>
  );
}

function NotFound({ readAt }: Read) {
  return (
    <section class="card">
      <Verdict tone="unsure" title="Not found" readAt={readAt}>
        No idempotency key, tag, hold, account or offset matches. Keys, tags and hold ids must match exactly, including case. For an
        account, enter the start of its id.
        {useIsScoped() && ' Only what your grant covers was searched.'}
      </Verdict>
      <p class="card-body muted">
        <strong>This is not final:</strong> a payment that is still in flight can commit later, and will then appear here. Do not pay again
        under a new key. Retry under the same key, or settle the outcome with <code>POST /v1/keys/-/resolve?key=KEY</code>, which voids the
        key in every partition, unless it has committed.
      </p>
    </section>
  );
}

function Tagged({ where, matches, route, readAt }: Read & { readonly where: Where; readonly matches: TagMatches; readonly route: Route }) {
  const { items, partition, parameter } = matches;
  const rows = items.map((item) => asLogged(item, partition));
  return (
    <Card title={`Transactions with this tag${where(partition)}`} readAt={readAt}>
      <LogTable log={{ rows }} partition={partition} />
      <Pager route={route} parameter={parameter} page={matches} labels={{ first: 'Newest', previous: 'Newer', next: 'Older' }} />
    </Card>
  );
}

function Accounts({
  title,
  matches: { items, next, partition, prefix },
  readAt,
}: Read & { readonly title: string; readonly matches: AccountMatches }) {
  const all = next !== null && (
    <a class="actions" href={linkTo('accounts', { prefix, partition })}>
      All accounts with this prefix
    </a>
  );
  return (
    <Card title={title} readAt={readAt} actions={all}>
      <Table label={title} columns={['Account', 'Status', '>Available', '>Balance']}>
        {items.map(({ id, status, asset, available, balance }) => (
          <tr key={id}>
            <td class="name">
              <AccountLink id={id} partition={partition} />
            </td>
            <td>
              <StatusBadge status={status} />
            </td>
            <td class="number">
              <Amount units={available} asset={asset} />
            </td>
            <td class="number">
              <Amount units={balance} asset={asset} />
            </td>
          </tr>
        ))}
      </Table>
    </Card>
  );
}
