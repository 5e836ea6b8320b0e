// The cluster view: the role of each node in each partition.
import type { ClusterStatus } from '@ledgerline/client';
import { useJson } from '../api/use-resource.ts';
import { Card, Loaded, PageHeading, Table } from '../ui/page.tsx';

export function ClusterView() {
  const status = useJson<ClusterStatus>('v1/status', 2000);
  return (
    <>
      <PageHeading title="Cluster" />
      <Loaded resource={status}>
        {({ partitions }) =>
          partitions.map(({ partition, nodes }) => (
            <Card title={`Partition ${partition}`}>
              <Table label={`Nodes of partition ${partition}`} columns={['Node', 'Role']}>
                {nodes.map(({ id, role }) => (
                  <tr>
                    <td>{id}</td>
                    <td>{role}</td>
                  </tr>
                ))}
              </Table>
            </Card>
          ))
        }
      </Loaded>
    </>
  );
}
