// The node's codec of SubmitOne. It translates the call to and from the messages of a submit stream that has one
// transaction. Decoders throw WireError on a malformed message.
import {
  asBuffer,
  bytesField,
  decodeClientHello,
  encodeSubmitRequest,
  helloParts,
  MessageParts,
  PROTOCOL_MIN,
  TRANSACTION_TAG,
  tag,
  v1,
  WIRE_BYTES,
  WIRE_VARINT,
  WireError,
  WireReader,
  WireWriter,
} from '#protocol';

const HELLO_TAG = tag(1, WIRE_BYTES);
const PARTITION_TAG = tag(2, WIRE_VARINT);
const ONE_TRANSACTION_TAG = tag(3, WIRE_BYTES);
const STRICT_REFUNDS_TAG = tag(4, WIRE_VARINT);
/** Limits the memory needed to merge repeated occurrences of the transaction field. */
const TRANSACTION_PARTS_MAX = 4_096;
const DEFAULT_HELLO = { cluster: undefined, protocolMin: PROTOCOL_MIN, protocolMax: PROTOCOL_MIN, client: '' };

/**
 * Converts a SubmitOneRequest to the equivalent SubmitRequest. The transaction is copied without being decoded, so that
 * the leader still sees, and rejects, its unknown fields.
 */
export function submitRequestOf(submitOneRequest: Uint8Array): Buffer {
  const hello = helloParts();
  const parts = new MessageParts('the transaction');
  let partCount = 0;
  let partition = 0;
  let strictRefunds = false;
  for (const reader = new WireReader(submitOneRequest); !reader.isAtEnd; ) {
    const fieldTag = reader.varint();
    if (fieldTag === HELLO_TAG) hello.read(reader);
    else if (fieldTag === PARTITION_TAG) partition = reader.uint32();
    else if (fieldTag === STRICT_REFUNDS_TAG) strictRefunds = reader.boolean();
    else if (fieldTag !== ONE_TRANSACTION_TAG) reader.skip(fieldTag);
    else if (++partCount <= TRANSACTION_PARTS_MAX) parts.read(reader);
    else throw new WireError(`the transaction has more than ${TRANSACTION_PARTS_MAX} parts`);
  }
  const transaction = parts.decode((bytes) => {
    const writer = new WireWriter(bytesField(bytes.length));
    writer.bytes(TRANSACTION_TAG, bytes);
    return writer.done();
  });
  if (transaction === undefined) throw new WireError('the field `transaction` is missing');
  const head = { hello: hello.decode(decodeClientHello) ?? DEFAULT_HELLO, partition: partition || 1, strictRefunds, firstId: 1 };
  return encodeSubmitRequest({ ...head, transactions: [transaction] });
}

/** Builds a SubmitOneResponse from the SubmitResponses of a stream. */
export class SubmitOneResponder {
  readonly #addressOf: (node: string) => string | undefined;
  #head: Parameters<typeof v1.SubmitOneResponse.encode>[0] = {};

  /** `addressOf` returns the advertised client address of a member. */
  constructor(addressOf: (node: string) => string | undefined) {
    this.#addressOf = addressOf;
  }

  /** Returns the response if this message has the result, and `undefined` for the hello or a heartbeat. */
  add(submitResponse: Uint8Array): Buffer | undefined {
    const { hello, results, entries } = v1.SubmitResponse.decode(submitResponse);
    if (hello) this.#head = { hello };
    const [result] = results;
    if (result === undefined) return undefined;
    const leader = result.refusal?.leader || undefined;
    const leaderAddress = (leader === undefined ? undefined : this.#addressOf(leader)) ?? '';
    const [entry] = entries;
    return asBuffer(
      v1.SubmitOneResponse.encode({ ...this.#head, result, ...(entry === undefined ? {} : { entry }), leaderAddress }).finish(),
    );
  }
}
