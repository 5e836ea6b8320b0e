// The `AddressProber` port in simulated time, for one node process.
import type { AddressProber } from '../../consensus/ports/address-prober.ts';
import type { NodeId } from '../../consensus/vocabulary/types.ts';
import type { SimProcess } from './process.ts';

const PROBE_MS = 2;

interface ProbedNode {
  readonly isUp: boolean;
  readonly isPaused: boolean;
  readonly isAddressBlocked: boolean;
}

export function simProber(process: SimProcess, nodeOf: (id: NodeId) => ProbedNode | undefined): AddressProber {
  return {
    canProbe: () => true,
    isPortBusy: () => false,
    probe: ({ id }, timeoutMs) =>
      new Promise((resolve) => {
        const node = nodeOf(id);
        if (node?.isUp && !node.isPaused && !node.isAddressBlocked) process.after(PROBE_MS, () => resolve('reached'));
        else process.after(timeoutMs, () => resolve('missed'));
      }),
  };
}
