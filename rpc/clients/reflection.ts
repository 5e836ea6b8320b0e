// gRPC server reflection, v1 and v1alpha, for the services of the client port. The methods are registered at startup,
// but their implementation takes long to load, so the first call loads it.
import type { MethodDefinition, Server, ServerDuplexStream } from '@grpc/grpc-js';
import { holdOneMessage } from '@ledgerline/client/internal';
import { ledgerService } from '#protocol';
import { BoundedWriter, type ReportUnsent } from '../bounded-stream.ts';
import type { HeldMemory } from '../limits/held-memory.ts';
import { failureOf, statusOf } from './call-failure.ts';

/** Like the ledger's bidirectional stream, it passes raw bytes. */
function method(version: string): MethodDefinition<Buffer, Buffer> {
  return { ...ledgerService.submit, path: `/grpc.reflection.${version}.ServerReflection/ServerReflectionInfo` };
}

export const reflectionService = { v1: method('v1'), v1alpha: method('v1alpha') };

/** Loads rpc/reflection/reflector.ts. */
export type LoadReflector = () => Promise<{ readonly reflect: (request: Buffer) => Buffer }>;

export function addReflection(server: Server, load: LoadReflector, held: HeldMemory): void {
  const handle = (call: ServerDuplexStream<Buffer, Buffer>): void => {
    load().then(
      ({ reflect }) => serve(call, reflect, held.reporterOf(call)),
      (cause: unknown) => call.emit('error', statusOf(failureOf(cause))),
    );
  };
  server.addService(reflectionService, { v1: handle, v1alpha: handle });
}

/** Answers each request. The stream is paused while the client does not read the responses. */
function serve(call: ServerDuplexStream<Buffer, Buffer>, reflect: (request: Buffer) => Buffer, reportUnsent: ReportUnsent): void {
  if (call.cancelled) return;
  const writer = new BoundedWriter(call, { onWritable: () => call.resume(), reportUnsent });
  holdOneMessage(call);
  call.on('end', () => call.end());
  call.on('data', (request: Buffer) => {
    if (call.writableEnded || call.destroyed) return;
    try {
      writer.write(reflect(request));
      if (writer.isBlocked) call.pause();
    } catch (cause) {
      call.emit('error', statusOf(failureOf(cause)));
    }
  });
}
