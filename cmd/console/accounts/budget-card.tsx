// Shows what an account has used and left of its budget, and the groups whose budgets also limit it.
import type { Account } from '../api/ledger.ts';
import { Card, Fact, Table } from '../ui/page.tsx';
import { AccountLink, Amount } from '../ui/values.tsx';

const PERIODS = [
  ['day', 'Today'],
  ['week', 'This week'],
  ['month', 'This month'],
] as const;

interface BudgetProps {
  readonly account: Account;
  readonly partition: number;
  readonly readAt: number | undefined;
}

export function BudgetCard({ account: { asset, budget, budgetUsed, budgetGroups }, partition, readAt }: BudgetProps) {
  if (budget === undefined && budgetGroups === undefined) return null;
  return (
    <Card title="Budget" readAt={readAt}>
      {budget !== undefined && (
        <Table label="Budget" columns={[`Period (${budget.timeZone})`, '>Budget', '>Used', '>Left']}>
          {PERIODS.map(([period, name]) => {
            const [amount, used = '0'] = [budget[period], budgetUsed?.[period]];
            if (amount === undefined) return null;
            const left = BigInt(amount) - BigInt(used);
            return (
              <tr key={period}>
                <td>{name}</td>
                {[amount, used, left < 0n ? '0' : String(left)].map((units) => (
                  <td class="number">
                    <Amount units={units} asset={asset} />
                  </td>
                ))}
              </tr>
            );
          })}
        </Table>
      )}
      {budgetGroups !== undefined && (
        <dl class="facts">
          <Fact name="Budget groups">{budgetGroups.map((id, at) => [at > 0 && ', ', <AccountLink id={id} partition={partition} />])}</Fact>
        </dl>
      )}
    </Card>
  );
}
