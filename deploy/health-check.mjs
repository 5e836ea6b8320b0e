// The health check of the image, which takes the arguments of `ledgerline health`. In the container of a gateway or a
// feed it requests /livez, or /readyz with `--check readiness`. In any other container it runs that command.
import { readFileSync } from 'node:fs';

const TIMEOUT_MS = 4_000;

/** The arguments of the container's main process. An init process, as with `docker run --init`, repeats them. */
const main = readFileSync('/proc/1/cmdline', 'utf8')
  .split('\0')
  .flatMap((word) => (word.startsWith('--listen=') ? word.split('=') : word));

/** Resolves with the status. The request carries no credentials, so the certificate need not be verified. */
async function statusAt(scheme, address, path) {
  const { get } = await import(`node:${scheme}`);
  const options = { agent: false, rejectUnauthorized: false, signal: AbortSignal.timeout(TIMEOUT_MS) };
  return new Promise((resolve, reject) => {
    get(`${scheme}://${address}${path}`, options, (response) => resolve(response.resume().statusCode)).on('error', reject);
  });
}

async function checkPort(listen, { isHttps }) {
  const address = listen.replace(/^(?:0\.0\.0\.0:|\[::\]:|(?=\d+$))/, '127.0.0.1:');
  const path = process.argv.includes('readiness') ? '/readyz' : '/livez';
  const status = await statusAt(isHttps ? 'https' : 'http', address, path).catch((error) => error.message);
  process.stdout.write(`${address}${path} ${status === 200 ? 'serving' : `failed: ${status}`}\n`);
  process.exitCode = status === 200 ? 0 : 1;
}

const listen = main.includes('--listen') ? main[main.indexOf('--listen') + 1] : undefined;
if (/ (?:mirror|webhook|publish) run\b/.test(main.join(' '))) {
  // A feed without a port has nothing to check: it exits when it stops.
  if (listen !== undefined) await checkPort(listen, { isHttps: false });
} else if (main.includes('gateway')) {
  const isHttps = main.some((word) => word.startsWith('--https-certificate')) || process.env.LEDGERLINE_GATEWAY_HTTPS_CERTIFICATE;
  await checkPort(listen ?? (process.env.LEDGERLINE_GATEWAY_LISTEN || '7400'), { isHttps });
} else await import('./build/bin/ledgerline.js');
