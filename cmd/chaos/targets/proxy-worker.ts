// The entry point of the proxy's thread. It runs the requests of proxy-thread.ts, one at a time.
import { type MessagePort, workerData } from 'node:worker_threads';
import { defined } from '../../../consensus/vocabulary/assert.ts';
import { messageOf } from '../../../consensus/vocabulary/message-of.ts';
import { FaultProxy, type IdentifySource, type Route } from './proxy.ts';
import { identifyByPreamble } from './proxy-preamble.ts';
import { CLIENTS, GATEWAYS, type Link, type LinkEffect, type LinkRule } from './target.ts';

export interface ProxyChannel {
  readonly port: MessagePort;
  /** Set to 1 when a response is on the port. */
  readonly hasResponse: Int32Array;
}

export type ProxyMethods = ReturnType<typeof methodsOf>;

function methodsOf(proxy: FaultProxy) {
  const nodes = new Set<string>();
  const rules = new Map<number, LinkRule>();
  const clientPorts = new Map<string, { readonly client: number; readonly route: Route }>();
  const identify = identifyByPreamble(() => [...GATEWAYS, ...nodes], CLIENTS);
  // A node that probes a client address takes the path of the clients.
  const identifyClient: IdentifySource = (socket, accept) =>
    identify(socket, (source) => accept(nodes.has(source ?? '') ? CLIENTS : source));
  return {
    async listen(to: string, ports: Readonly<Record<'client' | 'peer', number>>, replaced?: string) {
      nodes.add(to);
      const inherited = replaced === undefined ? undefined : clientPorts.get(replaced);
      const own: Route = { to, port: ports.client, identify: identifyClient };
      // The proxy reads the route again for each connection.
      const route = Object.assign(inherited?.route ?? {}, own);
      const client = inherited?.client ?? (await proxy.listen(route));
      clientPorts.set(to, { client, route });
      return { client, peer: await proxy.listen({ to, port: ports.peer, identify: identifyByPreamble(() => [...nodes]) }) };
    },
    apply: (id: number, links: readonly Link[], effect: LinkEffect) => void rules.set(id, proxy.apply(links, effect)),
    affected: (id: number) => defined(rules.get(id), 'the rule').affected(),
    /** Returns the final totals. */
    remove(id: number) {
      const rule = defined(rules.get(id), 'the rule');
      rules.delete(id);
      rule.remove();
      return rule.affected();
    },
    reset: (links: readonly Link[]) => proxy.reset(links),
    removeRules: () => proxy.removeRules(),
  };
}

const { port, hasResponse } = workerData as ProxyChannel;
const methods = methodsOf(new FaultProxy());
port.on('message', async ({ method, args }: { method: keyof ProxyMethods; args: unknown[] }) => {
  try {
    port.postMessage({ value: await Reflect.apply(methods[method], undefined, args) });
  } catch (error) {
    port.postMessage({ error: messageOf(error) });
  }
  Atomics.store(hasResponse, 0, 1);
  Atomics.notify(hasResponse, 0);
});
