// The `PeerRequests` port on the simulated network. Each request goes to the process that is running on the target
// node, if any. Requests and responses are delayed or lost like any message.

import type { PeerRequestHandler, PeerRequests } from '../../consensus/ports/peer-requests.ts';
import { PEER_REQUEST_TIMEOUT_MS } from '../../consensus/vocabulary/limits.ts';
import type { NodeId } from '../../consensus/vocabulary/types.ts';
import { copy, type SimNetwork } from './network.ts';
import type { ObservedKeys } from './observed-keys.ts';
import type { SimProcess } from './process.ts';

/** The current process of a node, and its request handler. */
export interface Asked {
  readonly process: SimProcess;
  readonly handler: PeerRequestHandler;
  /** Whether it accepts requests from this node. */
  readonly hears: (node: NodeId) => boolean;
  /** Called when it returns no bytes of a snapshot, because it has only a thin one. */
  readonly onThinRequested: (partition: number, index: number) => void;
}

type Answer<T> = { readonly value: T } | { readonly failure: string };

/** Creates the port for one process of node `id`. */
export function simPeerRequests(options: {
  readonly id: NodeId;
  readonly process: SimProcess;
  readonly network: SimNetwork;
  readonly asked: (node: NodeId) => Asked | undefined;
  /** Whether this node has an address of that one. */
  readonly knows: (node: NodeId) => boolean;
  /** The additional delay of a response with snapshot data. */
  readonly snapshotFetchMs: number;
  readonly keys: ObservedKeys | undefined;
}): PeerRequests {
  const { id, process, network, asked, knows, snapshotFetchMs, keys } = options;
  const ask = <T>(to: NodeId, question: (handler: PeerRequestHandler) => Promise<T>, delayMs = (_: T) => 0): Promise<T> =>
    new Promise((resolve, reject) => {
      if (!knows(to)) {
        reject(new Error(`the address of ${to} is unknown`));
        return;
      }
      network.ask<Answer<T>>({
        from: id,
        to,
        timeoutMs: PEER_REQUEST_TIMEOUT_MS,
        ask: (answer) => {
          const there = asked(to);
          there?.process.deliver(() => {
            if (!there.hears(id)) {
              answer({ failure: 'refused' });
              return;
            }
            question(there.handler).then(
              (value) => {
                const isLost = value instanceof Uint8Array && network.lanes?.losesResponse(to, id, value.length) === true;
                if (!isLost) answer({ value: copy(value) });
              },
              (error: unknown) => answer({ failure: String(error) }),
            );
          });
        },
        done: (answer) =>
          process.deliver(() => {
            if (answer === undefined) reject(new Error(`${to} does not respond`));
            else if ('failure' in answer) reject(new Error(answer.failure));
            else if (delayMs(answer.value) > 0) process.after(delayMs(answer.value), () => resolve(answer.value));
            else resolve(answer.value);
          }),
      });
    });
  return {
    logEnd: (node, partition) => ask(node, (handler) => handler.logEnd(partition)),
    entries: (node, request) => ask(node, (handler) => handler.entries(request)),
    damagedCopy: (node, request) => ask(node, (handler) => handler.damagedCopy(request)),
    committedOffset: (node, partition) => ask(node, (handler) => handler.committedOffset(partition)),
    snapshots: (node, partition, kind) => ask(node, (handler) => handler.snapshots(partition, kind)),
    keys: async (node, request) => {
      const pageMs = () => keys?.pageMs ?? 0;
      const page = await ask(node, (handler) => handler.keys(request), pageMs);
      if (keys !== undefined) keys.donor = node;
      return page;
    },
    snapshotBytes: (node, request) =>
      ask(
        node,
        (handler) => {
          const bytes = handler.snapshotBytes(request);
          const count = ({ length }: Uint8Array) => length === 0 && asked(node)?.onThinRequested(request.partition, request.index);
          // The caller handles a rejection.
          bytes.then(count, () => undefined);
          return bytes;
        },
        ({ length }) => (length > 1 ? snapshotFetchMs : 0),
      ),
  };
}
