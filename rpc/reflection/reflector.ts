// Answers reflection requests with @grpc/reflection, from the descriptors that protoc generated. The messages of v1 and
// v1alpha have the same encoding, so one implementation serves both.
import { EventEmitter } from 'node:events';
import type { MethodDefinition } from '@grpc/grpc-js';
import { ReflectionService } from '@grpc/reflection';
import protobuf from 'protobufjs/minimal.js';
import { WireError } from '#protocol';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import { DESCRIPTOR_SETS } from './gen/descriptors.ts';

interface Implementation {
  readonly method: MethodDefinition<unknown, unknown>;
  readonly handle: (stream: EventEmitter) => void;
}

/** Returns the first file of a FileDescriptorSet. */
function fileOf(descriptorSet: string): Buffer {
  const reader = protobuf.Reader.create(Buffer.from(descriptorSet, 'base64'));
  reader.uint32();
  return Buffer.from(reader.bytes());
}

/** The library exposes its handler only by registering it with a server. */
function load(): Implementation {
  const fileDescriptorProtos = DESCRIPTOR_SETS.map(fileOf);
  const definition = { files: { format: 'Protocol Buffer 3 EnumDescriptorProto', type: {}, fileDescriptorProtos } } as const;
  const registered: Implementation[] = [];
  new ReflectionService(definition).addToServer({
    addService: ({ ServerReflectionInfo: method }, { ServerReflectionInfo: handle }) =>
      registered.push({ method, handle } as Implementation),
  });
  const [v1] = registered;
  if (v1 === undefined) throw new Error('@grpc/reflection registered no service');
  return v1;
}

const { method, handle } = load();

/** Returns the encoded response to an encoded request. Throws WireError if the request is malformed. */
export function reflect(request: Buffer): Buffer {
  const responses: Buffer[] = [];
  const stream = Object.assign(new EventEmitter(), { write: (response: unknown) => responses.push(method.responseSerialize(response)) });
  handle(stream);
  stream.emit('data', decode(request));
  const [response] = responses;
  if (response === undefined) throw new Error('@grpc/reflection did not respond');
  return response;
}

function decode(request: Buffer): unknown {
  try {
    return method.requestDeserialize(request);
  } catch (cause) {
    throw new WireError(`not a ServerReflectionRequest: ${messageOf(cause)}`);
  }
}
