// Parses a single transaction with the node's parser, which works on whole messages.
import { type Envelope, EnvelopeError, type EnvelopeLimits, MessageParser } from '../../rpc/protocol/envelope.ts';

/** Like `MessageParser.parse`, for a single transaction. Throws the EnvelopeError. */
export function parseEnvelope(submitted: Uint8Array, limits: EnvelopeLimits): Envelope {
  const [parsed] = new MessageParser(submitted, { starts: [0], ends: [submitted.length] }, limits).parse(1);
  if (parsed instanceof EnvelopeError) throw parsed;
  return parsed as Envelope;
}
