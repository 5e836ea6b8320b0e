// The liveness check of a TLS port for a caller without a certificate, such as the health check of the image. A node
// completes the handshake with any client and refuses its calls afterwards. The handshake runs on the node's event
// loop, so completing it shows what `liveness` asks for: the process responds.
import { connect } from 'node:tls';
import type { HealthQuestion } from './health-client.ts';

/** Whether the address completes a TLS handshake for HTTP/2 in time. Never rejects. */
export function completesHandshake({
  address,
  timeoutMs,
  signal,
}: Pick<HealthQuestion, 'address' | 'timeoutMs' | 'signal'>): Promise<boolean> {
  const colon = address.lastIndexOf(':');
  const [host, port] = [address.slice(0, colon).replace(/^\[|\]$/g, ''), Number(address.slice(colon + 1))];
  // Nothing is sent or read after the handshake, so the node's certificate need not be trusted.
  const socket = connect({ host, port, ALPNProtocols: ['h2'], rejectUnauthorized: false });
  return new Promise<boolean>((resolve) => {
    const fail = (): void => resolve(false);
    socket.once('secureConnect', () => resolve(socket.alpnProtocol === 'h2'));
    socket.on('error', fail).once('close', fail).setTimeout(timeoutMs, fail);
    signal?.addEventListener('abort', fail, { once: true });
  }).finally(() => socket.destroy());
}
