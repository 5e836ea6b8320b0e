// The results of a search. A text that matches several kinds of things shows all of them.
import { HoldFigures } from '../accounts/hold-view.tsx';
import { useIsScoped } from '../api/caller.ts';
import { isTransient } from '../api/http.ts';
import { useResource } from '../api/use-resource.ts';
import { LogTable } from '../log/log-table.tsx';
import { asLogged } from '../transactions/read-transaction.ts';
import { TransactionCard } from '../transactions/transaction-card.tsx';
import { Explanation, Verdict, verdictOf } from '../transactions/verdict.tsx';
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
  type Search,
  type TagMatches,
  type TransactionMatch,
} from './search.ts';

/** The search repeats at this interval until the key has an outcome. */
const REPEAT_MS = 2000;
const REFUSED = {
  title: 'Outside your grant',
  text: 'A lookup of this idempotency key was refused, so a payment with this key may have been made.',
};

export function SearchView({ text, partitions, route }: Pick<Search, 'text' | 'partitions'> & { readonly route: Route }) {
  const key = `${partitions} ${text}`;
  const isScoped = useIsScoped();
  const search = { text, partitions, isScoped };
  const transactions = useResource(
    key,
    (signal) => findTransactions({ ...search, signal }),
    (found) => (hasKey(found) ? retryMs(found) : repeatMs(found)),
  ).value;
  // This can be slow after a restart, so the verdict does not wait for it, and only a failure repeats it.
  const accounts = useResource(key, (signal) => findAccounts({ ...search, signal }), retryMs).value;
  const tagged = useResource(`${key} ${route.query}`, (signal) => findTagged({ ...search, signal }, route.query), repeatMs).value;
  const holds = useResource(key, (signal) => findHolds({ ...search, signal }), repeatMs).value;
  const where = (partition: number): string => (partitions.length > 1 ? ` in partition ${partition}` : '');
  const count = [transactions, holds, tagged, accounts].reduce((sum, found) => sum + (found?.matches.length ?? 0), 0);
  const isComplete = holds !== undefined && tagged !== undefined && accounts !== undefined;
  const problem = transactions?.problem ?? holds?.problem ?? tagged?.problem ?? accounts?.problem;
  const isKeyAbsent = transactions !== undefined && transactions.problem === undefined && !hasKey(transactions);
  const isNotFound = isKeyAbsent && count === 0 && isComplete && problem === undefined;
  const isRefused = transactions?.hasRefusal === true;
  const [byKey = [], byOffset = []] = ['key', 'offset'].map((kind) => transactions?.matches.filter(({ by }) => by === kind));
  const noMatchTitle = isRefused ? REFUSED.title : 'Not found';
  return (
    <>
      <PageHeading title={text} above="Search results" />
      <p class="visually-hidden" role="status">
        {isNotFound ? noMatchTitle : byKey.map(({ outcome }) => verdictOf(outcome).title).join(', ')}
      </p>
      <ProblemNotice problem={problem} />
      {isNotFound && (isRefused ? <Refused /> : <NotFound />)}
      {/* A match of another kind must not be mistaken for the outcome of a key with the same text. */}
      {isKeyAbsent && (count > 0 || problem !== undefined) && (
        <p class="match">{isRefused ? REFUSED.text : 'No transaction has this idempotency key so far.'}</p>
      )}
      {byKey.map((match) => (
        <div key={`${match.outcome.partition} ${match.outcome.offset}`}>
          {(transactions?.matches.length !== 1 || partitions.length > 1) && (
            <p class="match">
              <strong>The transaction with this idempotency key{where(match.outcome.partition)}</strong>
            </p>
          )}
          <Match {...match} />
        </div>
      ))}
      {byOffset.map(({ outcome }) => (
        <OffsetMatch key={outcome.partition} outcome={outcome} where={where(outcome.partition)} />
      ))}
      {holds?.matches.map((hold) => (
        <div key={`${hold.partition} ${hold.id}`}>
          <p class="match">
            <strong>The hold with this id{where(hold.partition)}</strong>, placed at offset {hold.offset}. See the history of{' '}
            <HoldLink id={hold.id} partition={hold.partition} />.
          </p>
          <HoldFigures hold={hold} partition={hold.partition} />
        </div>
      ))}
      {tagged?.matches.map((matches) => (
        <Tagged key={matches.parameter} title={`Transactions with this tag${where(matches.partition)}`} matches={matches} route={route} />
      ))}
      {accounts?.matches.map((matches) => (
        <Accounts title={`Accounts${where(matches.partition)}`} matches={matches} />
      ))}
      {isKeyAbsent && isComplete && count === byOffset.length && <SimilarAccounts search={search} where={where} />}
      {(transactions === undefined || (!isComplete && count === 0)) && <p class="loading">Searching…</p>}
    </>
  );
}

function hasKey({ matches }: Findings<TransactionMatch>): boolean {
  return matches.some(({ by }) => by === 'key');
}

function repeatMs({ isForbidden }: Findings<unknown>): number | undefined {
  return isForbidden ? undefined : REPEAT_MS;
}

function retryMs({ problem }: Findings<unknown>): number | undefined {
  return problem !== undefined && isTransient(problem) ? REPEAT_MS : undefined;
}

function Match({ outcome, transaction }: TransactionMatch) {
  if (transaction !== undefined) return <TransactionCard transaction={transaction} />;
  return (
    <section class="card">
      <Verdict {...verdictOf(outcome)}>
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

function Refused() {
  return (
    <section class="card">
      <Verdict tone="unsure" title={REFUSED.title}>
        {REFUSED.text} Only what your grant covers was searched, and nothing there matches.
      </Verdict>
      <p class="card-body muted">
        <strong>Do not pay again under a new key.</strong> You can look up only the keys that your grant covers, in partitions where you
        have a grant. Check the statement of an account that you can read, or ask a user with the role <code>reader</code> to search.
      </p>
    </section>
  );
}

function NotFound() {
  return (
    <section class="card">
      <Verdict tone="unsure" title="Not found">
        No idempotency key, tag, hold, account or offset matches. Keys, tags and hold ids must match exactly, including case. For an
        account, enter the start of its id.
        {useIsScoped() && ' Only what your grant covers was searched.'}
      </Verdict>
      <p class="card-body muted">
        <strong>This is not final:</strong> a payment that is still in flight can commit later, and will then appear here. Do not pay again
        under a new key. Retry under the same key, or settle the outcome with <code>POST /v1/keys/-/resolve?key=KEY</code>, which voids the
        key unless it has committed.
      </p>
    </section>
  );
}

function Tagged({ title, matches, route }: { readonly title: string; readonly matches: TagMatches; readonly route: Route }) {
  const { items, next, partition, parameter } = matches;
  const rows = items.map((item) => asLogged(item, partition));
  return (
    <Card title={title}>
      <LogTable log={{ rows }} partition={partition} />
      <Pager route={route} parameter={parameter} next={next} labels={['Newest', 'Older']} />
    </Card>
  );
}

/** These are only suggestions, so the verdict neither waits for them nor reports their failure. */
function SimilarAccounts({ search, where }: { readonly search: Omit<Search, 'signal'>; readonly where: (partition: number) => string }) {
  const found = useResource(JSON.stringify(search), (signal) => findSimilarAccounts({ ...search, signal })).value;
  return found?.matches.map((matches) => <Accounts title={`Some similar account ids${where(matches.partition)}`} matches={matches} />);
}

function Accounts({ title, matches: { items, next, partition, prefix } }: { readonly title: string; readonly matches: AccountMatches }) {
  const all = next !== null && (
    <a class="actions" href={linkTo('accounts', { prefix, partition })}>
      All accounts with this prefix
    </a>
  );
  return (
    <Card title={title} actions={all}>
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
