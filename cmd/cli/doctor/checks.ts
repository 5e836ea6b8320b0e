// The checks of `ledgerline doctor`, in order: one list for a node's machine and one for a running cluster.
import { clusterArchiveFindings } from './archive.ts';
import { machineArchiveFindings } from './archive-store.ts';
import { certificateFindings, clusterCertificateFindings } from './certificates.ts';
import { clusterClockFindings, machineClockFindings } from './clocks.ts';
import { clusterVersionFindings, machineVersionFindings } from './configuration.ts';
import { openFilesFindings, spaceFindings, syncFindings } from './disk.ts';
import type { Check } from './finding.ts';
import { clusterLogFindings, logFileFindings, machineLogFindings } from './log.ts';
import { lagFindings, leaderFindings, reachabilityFindings, votersFindings } from './nodes.ts';
import { clusterProtectionFindings, portFindings, protectionFindings } from './ports.ts';
import type { Cluster, Machine } from './subjects.ts';

export const MACHINE_CHECKS: readonly Check<Machine>[] = [
  { name: 'versions', run: () => machineVersionFindings(process.version) },
  { name: 'free space', run: spaceFindings },
  { name: 'disk speed', run: syncFindings },
  { name: 'log', run: machineLogFindings },
  { name: 'archive', run: machineArchiveFindings },
  { name: 'messages', run: logFileFindings },
  { name: 'open files', run: openFilesFindings },
  { name: 'ports', run: portFindings },
  { name: 'protection', run: protectionFindings },
  { name: 'certificates', run: certificateFindings },
  { name: 'clock', run: machineClockFindings },
];

export const CLUSTER_CHECKS: readonly Check<Cluster>[] = [
  { name: 'nodes', run: reachabilityFindings },
  { name: 'leaders', run: leaderFindings },
  { name: 'voters', run: votersFindings },
  { name: 'versions', run: clusterVersionFindings },
  { name: 'lag', run: lagFindings },
  { name: 'log', run: clusterLogFindings },
  { name: 'archive', run: clusterArchiveFindings },
  { name: 'clocks', run: clusterClockFindings },
  { name: 'protection', run: clusterProtectionFindings },
  { name: 'certificates', run: clusterCertificateFindings },
];
