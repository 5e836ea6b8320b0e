// The commands that empty states suggest, for the gateway that served the page.

import { withQuery } from '../api/http.ts';
import { gatewaySettings, storedToken } from '../api/session.ts';

export function curlCommand(path: string, { partition, key, body }: { partition: number; key?: string; body: unknown }): string {
  const isOutsideDrillPath = gatewaySettings().isDrill && !location.pathname.endsWith('/drill/');
  const url = new URL(withQuery(isOutsideDrillPath ? `drill/${path}` : path, { partition }), location.href);
  const headers = [
    "-H 'Content-Type: application/json'",
    ...(key === undefined ? [] : [`-H 'Idempotency-Key: ${key}'`]),
    ...(storedToken() === null ? [] : ['-H "Authorization: Bearer $TOKEN"']),
  ];
  // The body can contain an account id. Escapes keep quotes and control characters away from the shell.
  const json = JSON.stringify(body).replace(/[^ -~]|'/g, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`);
  return `curl '${url.href.replaceAll("'", '%27')}' \\\n  ${headers.join(' ')} \\\n  -d '${json}'`;
}

/** Opens two accounts, and makes a payment between them. */
export function firstPayment(partition: number): string {
  const accounts = [
    { id: 'bank', asset: 'EUR/2', min: 'none' },
    { id: 'alice', asset: 'EUR/2' },
  ];
  return [
    curlCommand('v1/accounts', { partition, body: accounts }),
    curlCommand('v1/transfers', { partition, key: 'top-up-1', body: { from: 'bank', to: 'alice', amount: '1200' } }),
  ].join('\n\n');
}
