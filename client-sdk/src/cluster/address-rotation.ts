// Lets successive connections to a DNS name start at different records. By default, grpc-js always takes the first
// record that connects, and its `shuffleAddressList` never moves the second record to the front.
import { type ChannelOptions, experimental } from '@grpc/grpc-js';

const POLICY = 'ledgerline_rotation';
const ROTATION_OPTION = 'ledgerline.rotation';

/** Options for a channel that tries all records, starting at this position. 0 keeps the order of the resolver. */
export function withRotation(options: ChannelOptions, rotation: number): ChannelOptions {
  if (rotation === 0) return options;
  experimental.registerLoadBalancerType(POLICY, RotatedPickFirst, RotationConfig);
  return { ...options, [ROTATION_OPTION]: rotation, 'grpc.service_config': JSON.stringify({ loadBalancingConfig: [{ [POLICY]: {} }] }) };
}

class RotatedPickFirst extends experimental.ChildLoadBalancerHandler {
  override updateAddressList(...[resolved, , options, note]: Parameters<experimental.LoadBalancer['updateAddressList']>): boolean {
    const endpoints = resolved.ok ? { ...resolved, value: rotated(resolved.value, options[ROTATION_OPTION]) } : resolved;
    return super.updateAddressList(endpoints, experimental.parseLoadBalancingConfig({ pick_first: {} }), options, note);
  }
}

/** Sorts first, because a DNS server that rotates its records could cancel out this rotation. */
function rotated(endpoints: readonly experimental.Endpoint[], rotation: number): experimental.Endpoint[] {
  const { endpointToString } = experimental;
  const sorted = [...endpoints].sort((one, other) => (endpointToString(one) < endpointToString(other) ? -1 : 1));
  return [...sorted.splice(rotation % sorted.length), ...sorted];
}

class RotationConfig implements experimental.TypedLoadBalancingConfig {
  static createFromJson(): RotationConfig {
    return new RotationConfig();
  }

  getLoadBalancerName(): string {
    return POLICY;
  }

  toJsonObject(): object {
    return { [POLICY]: {} };
  }
}
