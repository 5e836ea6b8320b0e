// The checks common to all client calls: cluster id, drill, protocol version and partition number. Also defines the
// options that all stream handlers share.
import { type ClientHello, commonProtocol, PROTOCOL_MAX, PROTOCOL_MIN, type ServerHello } from '#protocol';
import type { NodeService, PartitionService } from '../../consensus/ports/service.ts';
import { FEW_TRANSACTIONS_BYTES_MAX } from '../../consensus/vocabulary/limits.ts';
import type { ReportUnsent } from '../bounded-stream.ts';
import type { ClientUsage } from '../limits/client-usage.ts';
import { VERSION } from '../version.ts';
import { CallFailure } from './call-failure.ts';
import type { SchedulerOf } from './call-reads.ts';

/** Validates the client's hello, and returns the server's. Throws `CallFailure`. */
export function negotiateProtocol(node: NodeService, hello: ClientHello | undefined): ServerHello {
  if (hello === undefined) throw new CallFailure('INVALID', 'the first message carries no hello: use a Ledgerline client');
  const { clusterId } = node.genesis;
  const protocol = commonProtocol(hello);
  if (protocol === undefined) {
    throw new CallFailure(
      'VERSION_SKEW',
      `the client speaks versions ${hello.protocolMin} to ${hello.protocolMax} of the protocol, this node ${PROTOCOL_MIN} to ${PROTOCOL_MAX}: upgrade the older of the two`,
    );
  }
  if (hello.cluster !== undefined && hello.cluster !== clusterId) {
    throw new CallFailure(
      'WRONG_CLUSTER',
      `the client expects cluster ${hello.cluster.slice(0, 12)}, ${node.id} belongs to ${clusterId.slice(0, 12)}: correct the URL that the client connects to`,
    );
  }
  const incarnation = node.members().members.find(({ id }) => id === node.id)?.incarnation ?? '';
  return { cluster: clusterId, node: node.id, incarnation, protocol, version: VERSION };
}

/**
 * Keeps drills and production apart, for clients of every release. `servesDrillClients` exempts a restored cluster
 * whose genesis does not record that it is a drill. Throws `CallFailure`.
 */
export function checkDrill({ id, genesis }: NodeService, { asksForDrill, servesDrillClients }: DrillCall): void {
  if (genesis.drill && !asksForDrill)
    throw new CallFailure('WRONG_CLUSTER', `${id} belongs to a drill, which serves only clients whose URL has ?drill=true`);
  if (!genesis.drill && asksForDrill && !(servesDrillClients && genesis.restoredFrom !== undefined))
    throw new CallFailure('WRONG_CLUSTER', `the URL has ?drill=true, but ${id} does not belong to a drill: correct the URL`);
}

interface DrillCall {
  readonly asksForDrill: boolean;
  readonly servesDrillClients: boolean | undefined;
}

/** The memory that one read of the log reserves. A read returns at least one entry, however large. */
export function logReadBytes(node: NodeService): number {
  return Math.max(FEW_TRANSACTIONS_BYTES_MAX, node.genesis.limits.transactionBytesMax);
}

/** Throws `CallFailure` with `UNKNOWN_PARTITION`. */
export function partitionOf(node: NodeService, partition: number): PartitionService {
  const service = node.partition(partition);
  if (service === undefined) {
    throw new CallFailure(
      'UNKNOWN_PARTITION',
      `there is no partition ${partition}: this cluster has partitions 1 to ${node.genesis.partitions}`,
    );
  }
  return service;
}

/** The options common to all stream handlers. */
export interface StreamOptions {
  readonly node: () => NodeService;
  readonly client: ClientUsage;
  readonly schedulerOf: SchedulerOf;
  /** Charges the stream's unsent messages to the memory limit of all clients. */
  readonly reportUnsent: ReportUnsent;
  /** The stream was closed because the client sent something invalid, or because of a failure on this node. */
  readonly failed: (failure: CallFailure) => void;
  /** Called once, however the stream ended. */
  readonly ended: () => void;
}
