// The messages for bootstrapping or joining a cluster, and the interface of the state machines that handle them.
// forming-machine.ts and joining-machine.ts in consensus/node/membership implement it, and rpc drives it. Types only.

import type { Genesis, NodeId } from '../vocabulary/types.ts';
import type { MembershipAt } from './members-view.ts';

/** `saving`: the node received a genesis and is persisting it, so it can no longer join another cluster. */
export type FormingState = 'unformed' | 'saving' | 'formed';

/** How a node describes itself during bootstrap. A bootstrapped node replies with the same structure. */
export interface FormingHello {
  readonly node: NodeId;
  readonly incarnation: string;
  /** The `configurationTextOf` of its configuration. Empty if the node is joining, and accepts any configuration. */
  readonly configuration: string;
  readonly state: FormingState;
  /** The serialized genesis. Set if and only if `state` is `formed`. */
  readonly genesis: string | undefined;
  /**
   * The latest applied membership of partition 1. Set only if `state` is `formed` and the node has finished starting.
   */
  readonly membership: MembershipAt | undefined;
}

/** What a node must persist to complete bootstrap: first `joined`, if it is set, then the genesis. */
export interface FormingSave {
  readonly genesis: Genesis;
  /** If the genesis does not list this node: the membership that added it, with its incarnation. */
  readonly joined: MembershipAt | undefined;
}

export type FormingInput =
  /** One `FORMING_TICK_MS` interval has elapsed. */
  | { readonly kind: 'tick' }
  /** A node replied to this node's introduction. `dialed` is its id or address from `FormingReady.introduceTo`. */
  | { readonly kind: 'answered'; readonly dialed: string; readonly hello: FormingHello }
  /** The introduction to `dialed` failed or was refused. */
  | { readonly kind: 'failed'; readonly dialed: string; readonly reason: string }
  /** Another node introduced itself. This only prompts this node to dial it immediately. */
  | { readonly kind: 'introduced'; readonly hello: FormingHello }
  /** The last `save` is durable. */
  | { readonly kind: 'saved' };

/** Why a node cannot join until an operator intervenes. `message` gives the next step. */
export interface FormingFailure {
  readonly code: 'OTHER_INCARNATION' | 'NOT_A_MEMBER' | 'OTHER_CONFIGURATION' | 'BAD_GENESIS';
  readonly node: NodeId;
  readonly message: string;
}

/** A node whose reply is awaited, identified by its id or its address. */
export interface FormingWait {
  readonly node: string;
  readonly reason: string;
}

export type FormingEvent =
  | { readonly kind: 'waiting'; readonly waits: readonly FormingWait[] }
  | {
      readonly kind: 'configuration-differs';
      readonly node: NodeId;
      readonly key: string;
      readonly ours: string;
      readonly theirs: string;
    }
  | { readonly kind: 'stranger'; readonly node: string; readonly reason: string }
  | { readonly kind: 'composed'; readonly clusterId: string }
  | { readonly kind: 'handed-a-genesis'; readonly clusterId: string; readonly by: NodeId }
  /** The node received a genesis, and a membership that includes it. `index` is that of the entry in partition 1. */
  | { readonly kind: 'joined'; readonly clusterId: string; readonly by: NodeId; readonly index: number }
  | { readonly kind: 'formed'; readonly clusterId: string };

/** The effects of one step. */
export interface FormingReady {
  /**
   * Send `hello()` to these nodes. Initial members are identified by id, and the nodes of a cluster to join by peer
   * address.
   */
  readonly introduceTo: readonly string[];
  /** The caller persists this, and then passes the input `saved`. */
  readonly save: FormingSave | undefined;
  /** Set only in the step that completes bootstrap. */
  readonly formed: Genesis | undefined;
  /** Set in the step that detects the failure. The machine does nothing afterwards. */
  readonly failed: FormingFailure | undefined;
  readonly events: readonly FormingEvent[];
}

/** One node's side of bootstrap, including its replies afterwards. It is pure: the caller provides I/O and time. */
export interface FormingMachine {
  /** The genesis, once it is durable on this node. */
  readonly genesis: Genesis | undefined;
  /** The current hello of this node. */
  hello(): FormingHello;
  /**
   * Why this node must not become part of a new cluster now. The caller then refuses introductions with this reason, so
   * that no other node creates a genesis either.
   */
  blocker?(): string | undefined;
  /** The nodes that this node is waiting for. Empty once bootstrap is complete. */
  waits(): readonly FormingWait[];
  step(input: FormingInput): FormingReady;
}
