// The results of a search. A text that matches several kinds of things shows all of them.
import { isTransient } from '../api/http.ts';
import { useResource } from '../api/use-resource.ts';
import { TransactionCard } from '../transactions/transaction-card.tsx';
import { Explanation, Verdict, verdictOf } from '../transactions/verdict.tsx';
import { Card, Loaded, PageHeading, ProblemNotice, Table } from '../ui/page.tsx';
import { linkTo } from '../ui/route.ts';
import { AccountLink, Amount, StatusBadge } from '../ui/values.tsx';
import { type AccountMatches, type Findings, search, type TransactionMatch } from './search.ts';

/** The search repeats at this interval until the key has an outcome. */
const REPEAT_MS = 2000;

export function SearchView({ text, partitions }: { readonly text: string; readonly partitions: readonly number[] }) {
  const findings = useResource(
    `${partitions} ${text}`,
    (signal) => search(text, partitions, signal),
    (found) => (hasKey(found) && (found.problem === undefined || !isTransient(found.problem)) ? undefined : REPEAT_MS),
  );
  const where = (partition: number): string => (partitions.length > 1 ? ` in partition ${partition}` : '');
  return (
    <>
      <PageHeading title={text} above="Search results" />
      <p class="visually-hidden" role="status">
        {findings.value?.transactions.map(({ outcome }) => verdictOf(outcome).title).join(', ')}
      </p>
      <Loaded resource={findings}>
        {(found) => {
          const { transactions, accounts, problem } = found;
          const count = transactions.length + accounts.length;
          // A match of another kind must not be mistaken for the outcome of a key with the same text.
          const isKeyAbsent = problem === undefined && !hasKey(found);
          return (
            <>
              <ProblemNotice problem={problem} />
              {isKeyAbsent && (count === 0 ? <NotFound /> : <p class="match">No transaction has this idempotency key so far.</p>)}
              {transactions.map((match) => (
                <div key={`${match.by} ${match.outcome.partition} ${match.outcome.offset}`}>
                  {(count > 1 || match.by === 'offset' || partitions.length > 1) && (
                    <p class="match">
                      <strong>
                        {match.by === 'key' ? 'The transaction with this idempotency key' : 'The transaction at this offset'}
                        {where(match.outcome.partition)}
                      </strong>
                    </p>
                  )}
                  <Match {...match} />
                </div>
              ))}
              {accounts.map((matches) => (
                <Accounts title={`Accounts${where(matches.partition)}`} matches={matches} />
              ))}
            </>
          );
        }}
      </Loaded>
    </>
  );
}

function hasKey({ transactions }: Findings): boolean {
  return transactions.some(({ by }) => by === 'key');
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

function NotFound() {
  return (
    <section class="card">
      <Verdict tone="unsure" title="Not found">
        No idempotency key, account or offset matches. Keys must match exactly, including case.
      </Verdict>
      <p class="card-body muted">
        <strong>This is not final:</strong> a payment that is still in flight can commit later, and will then appear here. Do not pay again
        under a new key. Retry under the same key, or settle the outcome with <code>POST /v1/keys/KEY/resolve</code>, which voids the key
        unless it has committed.
      </p>
    </section>
  );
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
