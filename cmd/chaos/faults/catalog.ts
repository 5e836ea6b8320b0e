// All faults, in the order in which `ledgerline chaos faults` lists them.
import { CHUNK_FAULTS } from './archive-chunk-faults.ts';
import { STORE_FAULTS } from './archive-store-faults.ts';
import { CLOCK_SKEW } from './clock-fault.ts';
import { DISK_FAULTS } from './disk-faults.ts';
import type { Fault } from './fault.ts';
import { CUT_OFF_GATEWAY, GRAY_NODE_FAULTS } from './gray-faults.ts';
import { NETWORK_FAULTS } from './network-faults.ts';
import { PROCESS_FAULTS } from './process-faults.ts';
import { GATEWAY_FAULTS, SERVICE_FAULTS } from './service-faults.ts';
import { LOSE_SITE } from './site-fault.ts';
import { ROLL_BACK_VIEW } from './view-fault.ts';

export const FAULTS: readonly Fault[] = [
  ...PROCESS_FAULTS,
  ...NETWORK_FAULTS,
  ...DISK_FAULTS,
  CLOCK_SKEW,
  ...GRAY_NODE_FAULTS,
  ...STORE_FAULTS,
  ...CHUNK_FAULTS,
  ...SERVICE_FAULTS,
  ROLL_BACK_VIEW,
  ...GATEWAY_FAULTS,
  CUT_OFF_GATEWAY,
  LOSE_SITE,
];
