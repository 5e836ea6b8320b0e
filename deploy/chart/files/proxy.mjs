// Forwards the TCP connections of a node's former address to its current host, which is the only argument.
import { connect, createServer } from 'node:net';
import { pipeline } from 'node:stream';

const PORT = 7401;
const OPTIONS = { noDelay: true, keepAlive: true, keepAliveInitialDelay: 10_000 };

createServer(OPTIONS, (client) => {
  // An error closes both sockets, and the client tries another address.
  pipeline(client, connect({ ...OPTIONS, host: process.argv.at(-1), port: PORT }), client, () => undefined);
}).listen(PORT);
// Process 1 has no default action for signals.
process.on('SIGTERM', () => process.exit());
