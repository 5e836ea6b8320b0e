// Runs the migration of docs/recipes/upgrading.md. Its optional argument is the key prefix of a scoped service.
import { connect } from './payment-service/connect.ts';
import { migrate } from './recipes/upgrading.ts';

const ledger = await connect();
const { paidOrders, partlyRefunded } = await migrate(ledger, process.argv[2]);
await ledger.close();
console.log(`paid orders: ${paidOrders}`);
for (const { payment, left } of partlyRefunded) console.log(`payment ${payment}: ${left} left`);
