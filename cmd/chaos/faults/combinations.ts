// Which faults may be active at the same time. Faults choose their victims independently, so a step has at most one
// fault that takes nodes out of service. Two of them could remove the quorum, or compete for one process.

const SERVICE_FAULTS = ['kill-service', 'pause-service'];
/** `kill-all-gateways` is missing, because it stops the load, which the proofs of other faults need. */
const GATEWAY_FAULTS = ['kill-gateway', 'pause-gateway', 'restart-gateway'];
const PARTITIONS = ['partition', 'partition-one-way', 'partition-partial', 'partition-flapping'];

/**
 * Faults that leave every node in service, each with the faults that it can accompany. A pair is omitted if one would
 * mask the other's effect. For example, a node that is down cannot report its skewed clock.
 */
const COMPANIONS: Readonly<Record<string, readonly string[]>> = {
  delay: ['kill-leader', 'kill-minority', 'pause', 'rolling-restart', 'bit-rot', 'lost-disk', 'full-disk', 'clock-skew', ...PARTITIONS],
  // While a node is out of service, every commit would depend on the throttled one.
  throttle: ['clock-skew'],
  reset: ['kill-leader', 'kill-minority', 'rolling-restart', 'bit-rot', 'lost-disk', 'clock-skew'],
  'clock-skew': ['lost-acks', 'half-open', ...PARTITIONS],
};

/** Whether `companion` can be injected first, and stay in effect while `other` is injected. */
export function canAccompany(companion: string, other: string): boolean {
  if (SERVICE_FAULTS.includes(companion)) return !SERVICE_FAULTS.includes(other);
  // A lost response of a gateway would pass for the proof of `lost-acks`.
  if (GATEWAY_FAULTS.includes(companion)) return ![...GATEWAY_FAULTS, 'kill-all-gateways', 'lost-acks'].includes(other);
  return COMPANIONS[companion]?.includes(other) ?? false;
}
