// The connect URL: `ledgerline://host:port,host:port?onlyGivenAddresses=true&drill=true`.

import { invalid } from '../api/errors.ts';
import { shown } from '../input/arguments.ts';

const SCHEME = 'ledgerline://';
const PORT_MAX = 65_535;
const PARAMETERS = ['onlyGivenAddresses', 'drill'];

/** Where a client may connect. */
export interface ConnectTarget {
  /** Each is `host:port`. In the order of the URL, without duplicates. */
  readonly addresses: readonly string[];
  /** If true, the client does not dial the addresses that the nodes advertise. */
  readonly onlyGivenAddresses: boolean;
  /** Set if the client asks for a drill. */
  readonly isDrill?: true;
}

/** Parses a connect URL. `onlyGivenAddresses` applies if the URL or the options set it. Throws INVALID. */
export function parseTarget(url: string, options: { readonly onlyGivenAddresses?: boolean | undefined } = {}): ConnectTarget {
  if (typeof url !== 'string' || !url.startsWith(SCHEME))
    throw invalid(`the connect URL is ${shown(redactCredentials(url))}; expected ${SCHEME}host:port,host:port`);
  const { onlyGivenAddresses = false } = options;
  if (typeof onlyGivenAddresses !== 'boolean') throw invalid(`onlyGivenAddresses is ${shown(onlyGivenAddresses)}, not true or false`);
  const [list = '', ...query] = url.slice(SCHEME.length).split('?');
  const addresses = list.replace(/\/$/, '').split(',');
  const enabled = enabledIn(query.join('?'));
  return {
    addresses: [...new Set(addresses.map((address) => checkAddress(address.trim(), `${SCHEME}${list}`)))],
    onlyGivenAddresses: enabled.includes('onlyGivenAddresses') || onlyGivenAddresses,
    ...(enabled.includes('drill') && { isDrill: true }),
  };
}

/** The addresses of a connect URL. Throws INVALID. */
export function parseUrl(url: string): string[] {
  return [...parseTarget(url).addresses];
}

/** The parameters that are true. The error does not quote the query, which may hold a secret of another URL. */
function enabledIn(query: string): string[] {
  const parameters = [...new URLSearchParams(query)];
  if (parameters.some(([name, value]) => !PARAMETERS.includes(name) || (value !== 'true' && value !== 'false')))
    throw invalid('the connect URL has an unknown parameter or value; expected ?onlyGivenAddresses=true or ?drill=true, or false');
  return parameters.flatMap(([name, value]) => (value === 'true' ? name : []));
}

function checkAddress(address: string, url: string): string {
  const match = /^(?:\[[0-9a-fA-F:.]+\]|[A-Za-z0-9._-]+):([0-9]{1,5})$/.exec(address);
  const port = Number(match?.[1]);
  if (match === null || port < 1 || port > PORT_MAX)
    throw invalid(`${JSON.stringify(redactCredentials(address))} in ${JSON.stringify(redactCredentials(url))} is not host:port`);
  return address;
}

/** Redacts credentials for an error message, in case the caller passed a database URL with a password by mistake. */
function redactCredentials<T>(url: T): T | string {
  return typeof url === 'string' ? url.replaceAll(/[^/,\s]*@/g, '…@') : url;
}
