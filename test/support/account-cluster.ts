// Three real nodes in memory and virtual time, with SDK clients that reach chosen nodes, and a journal of transfers.
import type { TestContext } from 'node:test';
import { ServerCredentials } from '@grpc/grpc-js';
import { type AccountStatementOptions, type Accounts, Ledgerline, type OnBehalfOf } from '@ledgerline/client';
import { Random } from '../../cmd/shared/random.ts';
import type { NodeService, PartitionService } from '../../consensus/ports/service.ts';
import type { StorageOptions } from '../../consensus/ports/storage-options.ts';
import { DEFAULT_CLUSTER_LIMITS } from '../../consensus/vocabulary/limits.ts';
import { ClientServer } from '../../rpc/clients/client-server.ts';
import type { ClientAction } from '../../rpc/events.ts';
import { AccountJournal, collect, journalLines, openUnlimited } from './account-journal.ts';
import { type Host, TestCluster } from './node-cluster.ts';

type Override = (real: PartitionService, host: Host) => Partial<PartitionService>;

function withMethods<T extends object>(target: T, methods: Partial<T>): T {
  return new Proxy(target, {
    get(_, name) {
      const value: unknown = Reflect.get(methods, name) ?? Reflect.get(target, name);
      return typeof value === 'function' ? value.bind(target) : value;
    },
  });
}

/** Three nodes in virtual time, which passes only while `run` waits. */
export async function worldOf(t: TestContext, storage: Partial<StorageOptions> = {}, prepare?: (cluster: TestCluster) => void) {
  const cluster = new TestCluster(3, storage, { limits: DEFAULT_CLUSTER_LIMITS });
  prepare?.(cluster);
  for (const host of cluster.hosts) await cluster.start(host);
  const closing: { close(): Promise<void> }[] = [cluster];
  t.after(async () => {
    for (const part of closing.reverse()) await part.close();
  });
  const bulkReads: ClientAction[] = [];
  const run = async <T>(work: Promise<T>): Promise<T> => {
    let isDone = false;
    const done = () => {
      isDone = true;
    };
    work.then(done, done);
    while (!isDone) await cluster.time.pass(1);
    return work;
  };
  /** A client that can reach only these nodes. */
  const connectLedger = async (hosts: readonly Host[], override: Override = () => ({}), onBehalfOf?: OnBehalfOf): Promise<Ledgerline> => {
    const addresses: string[] = [];
    for (const host of hosts) {
      const server = await ClientServer.listen({
        address: '127.0.0.1:0',
        credentials: ServerCredentials.createInsecure(),
        log: () => undefined,
        waitingFor: () => 'the test',
        onBulkRead: (read) => bulkReads.push(read),
      });
      const partition = withMethods(cluster.partition(host), override(cluster.partition(host), host));
      server.serve(withMethods(host.node as NodeService, { partition: () => partition }));
      closing.push(server);
      addresses.push(`127.0.0.1:${server.port}`);
    }
    const options = { onlyGivenAddresses: true, deadlineMs: 60_000, ...(onBehalfOf && { onBehalfOf }) };
    const ledger = await run(Ledgerline.connect(`ledgerline://${addresses.join(',')}`, options));
    closing.push(ledger);
    return ledger;
  };
  const connect = async (hosts: readonly Host[], override?: Override): Promise<Accounts> =>
    (await connectLedger(hosts, override)).accounts();
  const leader = await cluster.leading();
  const follower = await cluster.follower();
  const accounts = await connect([leader]);
  const journal = new AccountJournal();
  const random = new Random(3);
  await run(openUnlimited(accounts, ['a', 'b', 'c', 'dormant', 'late']));
  return {
    cluster,
    leader,
    follower,
    accounts,
    journal,
    bulkReads,
    run,
    connect,
    connectLedger,
    pay: (to: string) => run(journal.transfer(accounts, [{ from: 'a', to, amount: 5n }])),
    load: (count: number) => run(journal.transferRandomly(accounts, { random, ids: ['a', 'b', 'c'], count, waveMax: 6 })),
    lines: async (from: Accounts, id: string, options?: AccountStatementOptions) =>
      journalLines(await run(collect(from.statement(id, options)))),
  };
}
