// The grants of a partition, for an admin.
import type { AccountGrant } from '@ledgerline/client';
import { withQuery } from '../api/http.ts';
import { useJson } from '../api/use-resource.ts';
import { countText } from '../ui/format.ts';
import { Empty, Loaded, PageHeading, ReadAt, Table } from '../ui/page.tsx';
import { Text } from '../ui/text.tsx';
import { REFRESH_MS } from './statement.tsx';

const RIGHTS = {
  Debit: 'debit',
  Credit: 'credit',
  Read: 'read',
  Manage: 'manage',
  Force: 'force',
  'Read tags': 'readTags',
  'Read keys': 'readKeys',
  'Reverse keys': 'reverseKeys',
} as const;

export function GrantsView({ partition }: { readonly partition: number }) {
  const resource = useJson<{ readonly grants: readonly AccountGrant[] }>(withQuery('v1/grants', { partition }), REFRESH_MS);
  const command = `ledgerline grants set NAME --partition ${partition} --key-prefix PREFIX --debit PATTERN --credit PATTERN --read PATTERN`;
  return (
    <>
      <PageHeading title="Grants">
        <ReadAt at={resource.readAt} />
      </PageHeading>
      <section class="card">
        <Loaded resource={resource}>
          {({ grants }) =>
            grants.length === 0 ? (
              <Empty title="No grants in this partition" command={command}>
                A caller with the role scoped has no rights until it has a grant.
              </Empty>
            ) : (
              <Table label="Grants" columns={['Caller', 'Key prefix', ...Object.keys(RIGHTS), '>Max. open holds']}>
                {grants.map((grant) => (
                  <tr key={grant.name}>
                    {[
                      [grant.name],
                      grant.keyPrefix === '' ? [] : [grant.keyPrefix],
                      ...Object.values(RIGHTS).map((right) => grant[right] ?? []),
                    ].map((texts) => (
                      <TextsCell texts={texts} />
                    ))}
                    <td class="number">{grant.holdsMax === undefined ? <span class="muted">No limit</span> : countText(grant.holdsMax)}</td>
                  </tr>
                ))}
              </Table>
            )
          }
        </Loaded>
      </section>
      <p class="footnote">A pattern is an account id, or a prefix followed by *. Grants apply only to callers with the role scoped.</p>
    </>
  );
}

function TextsCell({ texts }: { readonly texts: readonly string[] }) {
  return (
    <td class="name">
      {texts.length === 0 && <span class="muted">None</span>}
      {texts.map((text) => (
        <div>
          <Text value={text} />
        </div>
      ))}
    </td>
  );
}
