// The reasons why a replica cannot do its job, and what follows from each (docs/internals/consensus.md#fitness).

interface Consequences {
  /** A replica with a lower rank is fitter. A fit replica has rank 0. */
  readonly rank: number;
  /** It serves current data, and could lead, although perhaps slowly. */
  readonly canServe: boolean;
  /** It can make new entries durable, and so complete a quorum. */
  readonly canAcknowledge: boolean;
}

export const UNFIT_REASONS = {
  'wrong-clock': { rank: 1, canServe: true, canAcknowledge: true },
  'slow-disk': { rank: 2, canServe: true, canAcknowledge: true },
  lagging: { rank: 3, canServe: false, canAcknowledge: true },
  loading: { rank: 4, canServe: false, canAcknowledge: true },
  'stalled-network': { rank: 5, canServe: false, canAcknowledge: false },
  'stalled-disk': { rank: 5, canServe: false, canAcknowledge: false },
  'full-disk': { rank: 5, canServe: false, canAcknowledge: false },
} as const satisfies Record<string, Consequences>;

export type UnfitReason = keyof typeof UNFIT_REASONS;

const FIT: Consequences = { rank: 0, canServe: true, canAcknowledge: true };

/** `undefined` stands for a fit replica. */
export function consequencesOf(reason: UnfitReason | undefined): Consequences {
  return reason === undefined ? FIT : UNFIT_REASONS[reason];
}

/** The condition of a local replica that is not fit. */
export interface Unfit {
  readonly reason: UnfitReason;
  /** How long the replica has been unfit without interruption, for any reason. */
  readonly forMs: number;
  /** Another replica is known to be fitter. False if all are equally unfit, or if no peer responds. */
  readonly hasFitterPeer: boolean;
}

/** For each lane to a peer, a number that changes whenever the peer confirms bytes after the handshake. */
export interface LaneProgress {
  readonly control: number;
  readonly bulk: number;
}
