// Merges concurrent DNS lookups of the same name. Node.js runs two lookups at a time and cannot cancel them, so the
// retries for one unresponsive name, such as that of the archive, would otherwise delay the lookups of all peers.
import dns from 'node:dns';

type Callback = (...result: unknown[]) => void;

/** Applies to the whole process, because libraries open their own sockets. */
export function shareLookups(): void {
  const pending = new Map<string, Callback[]>();
  dns.lookup = new Proxy(dns.lookup, {
    apply(lookup, self, args: unknown[]) {
      const query = args.slice(0, -1);
      const key = JSON.stringify(query);
      const callbacks = pending.get(key) ?? [];
      if (callbacks.push(args.at(-1) as Callback) > 1) return;
      const done: Callback = (...result) => {
        pending.delete(key);
        for (const callback of callbacks) callback(...result);
      };
      Reflect.apply(lookup, self, [...query, done]);
      pending.set(key, callbacks);
    },
  });
}
