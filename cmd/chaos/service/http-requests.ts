// Recognizes the HTTP/1 requests in the data of a load generator's connection, and sends them again byte for byte.
// It relies on the client to wait for each response before it sends the next request.
import { connect } from 'node:net';

const REQUEST_LINE = /^([A-Z]+) \S+ HTTP\/1\.[01]\r\n/;
const FINAL_STATUS = /^HTTP\/1\.[01] ([2-5]\d\d)/m;
const WRITE_METHODS = ['POST', 'PUT', 'PATCH', 'DELETE'];
/** The longest request line that common servers accept. */
const LINE_BYTES_MAX = 8_192;

/** The chunks of one request. Its body may still grow after an early response. */
export type HttpRequest = readonly Buffer[];

export class RequestTracker {
  #chunks: Buffer[] | undefined;
  #isAnswered = false;

  handleRequestData(chunk: Buffer): void {
    const method = REQUEST_LINE.exec(chunk.toString('latin1', 0, LINE_BYTES_MAX))?.[1];
    if (method !== undefined) {
      this.#chunks = WRITE_METHODS.includes(method) ? [] : undefined;
      this.#isAnswered = false;
    }
    this.#chunks?.push(chunk);
  }

  /** Returns the request that this data settles, if any. */
  handleResponseData(chunk: Buffer): HttpRequest | undefined {
    const status = this.#isAnswered || this.#chunks === undefined ? undefined : statusOf(chunk);
    if (status === undefined) return undefined;
    this.#isAnswered = true;
    return isSettled(status) ? this.#chunks : undefined;
  }
}

/** Returns false if the request must be sent again. Never rejects. */
export function resend(request: HttpRequest, port: number, signal: AbortSignal): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host: '127.0.0.1', port, signal });
    socket.on('error', () => resolve(false)).on('close', () => resolve(false));
    socket.on('data', (chunk: Buffer) => {
      const status = statusOf(chunk);
      if (status === undefined) return;
      resolve(isSettled(status));
      socket.end();
    });
    socket.write(Buffer.concat(request));
  });
}

function statusOf(chunk: Buffer): number | undefined {
  const digits = FINAL_STATUS.exec(chunk.toString('latin1', 0, LINE_BYTES_MAX))?.[1];
  return digits === undefined ? undefined : Number(digits);
}

function isSettled(status: number): boolean {
  return status < 500 && status !== 429;
}
