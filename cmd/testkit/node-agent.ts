// The agent that `node --import` loads into a node under test, before the node's own code. It skews the wall clock,
// slows the archive's store, and applies impairments. It also identifies a node or a gateway on its outgoing
// connections, because a proxy on loopback cannot tell from the address or through TLS which process dialed. This is an
// entry point of the bundle, and production nodes never load it.
import { promises } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { defined } from '../../consensus/vocabulary/assert.ts';
import { Impairments } from './agent-impairments.ts';
import { AGENT_VARIABLE, type AgentSettings, preambleOf } from './agent-protocol.ts';

/** Monotonic time and timers are unaffected, as when the system clock is stepped. */
function skewWallClock(skewMs: () => number): void {
  const realNow = Date.now;
  Date.now = () => realNow() + skewMs();
  // Unlike a subclass, a proxy keeps `instanceof Date` true for the dates that Node.js creates.
  globalThis.Date = new Proxy(Date, {
    construct: (target, values, newTarget) => Reflect.construct(target, values.length === 0 ? [Date.now()] : values, newTarget),
  });
}

function delayStore(slowStore: () => AgentSettings['slowStore']): void {
  const { stat } = promises;
  promises.stat = async (...values: unknown[]) => {
    const slow = slowStore();
    if (slow !== undefined && values[0] === slow.path) await sleep(slow.delayMs);
    return Reflect.apply(stat, promises, values);
  };
  syncBuiltinESMExports();
}

function identifyConnections(source: string): void {
  const { connect } = Socket.prototype;
  Socket.prototype.connect = function (this: Socket, ...values: unknown[]): Socket {
    Reflect.apply(connect, this, values);
    // The caller may have added listeners that write or start TLS, and the preamble must precede their bytes.
    return this.prependOnceListener('connect', () => this.write(preambleOf(source)));
  };
}

let settings = JSON.parse(defined(process.env[AGENT_VARIABLE], AGENT_VARIABLE)) as AgentSettings;
skewWallClock(() => settings.skewMs);
delayStore(() => settings.slowStore);
if (settings.source !== undefined) identifyConnections(settings.source);
const impairments = new Impairments();
impairments.install();
impairments.set(settings.impairment);
process.on('message', (update: AgentSettings) => {
  settings = update;
  impairments.set(update.impairment);
});
// The listener must not keep the process alive.
process.channel?.unref();
