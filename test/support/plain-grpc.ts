// Submits account operations as a client that is generated from client.proto does, without the checks of the SDK.
import { Client, credentials } from '@grpc/grpc-js';
import { ledgerService, v1 } from '#protocol';

/** `fields` are those of `Transaction`. Resolves with `committed`, `duplicate`, or the code and detail of a refusal. */
export async function submitPlain(url: string, key: string, operation: object, fields: object = {}): Promise<string> {
  const client = new Client(url.replace('ledgerline://', ''), credentials.createInsecure());
  const transaction = { type: 'plain.v1', namedKey: Buffer.from(key), accountOperations: [operation], ...fields };
  const encode = (request: object) => Buffer.from(v1.SubmitOneRequest.encode(request).finish());
  try {
    const { result } = await new Promise<ReturnType<typeof v1.SubmitOneResponse.decode>>((resolve, reject) => {
      client.makeUnaryRequest(ledgerService.submitOne.path, encode, v1.SubmitOneResponse.decode, { transaction }, (error, reply) =>
        reply === undefined ? reject(error) : resolve(reply),
      );
    });
    if (!result?.refusal) return result?.duplicate ? 'duplicate' : 'committed';
    return `${Object.entries(v1.RefusalCode).find(([, code]) => code === result.refusal?.code)?.[0]}: ${result.refusal.detail}`;
  } finally {
    client.close();
  }
}
