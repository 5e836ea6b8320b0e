// Validates the options of `Ledgerline.connect()`, and makes the first contact with the cluster.

import type { ConnectOptions } from './api/api-connect.ts';
import type { PayloadTypes } from './api/api-payload.ts';
import { invalid } from './api/errors.ts';
import { type ClientContext, checkDeadline, clientContext, withScope } from './cluster/call-scope.ts';
import { Cluster } from './cluster/cluster.ts';
import { firstContact } from './cluster/first-contact.ts';
import { proxyOptionsOf } from './cluster/on-behalf-of.ts';
import { withDrill, withReconcile } from './cluster/restore-metadata.ts';
import { TlsIdentity } from './cluster/tls.ts';
import { parseTarget } from './cluster/url.ts';
import { checkOptionalText, checkOptions, checkTracer } from './input/arguments.ts';
import { reportRetiredOptions } from './input/retired-options.ts';
import { REPEATS_KEYS } from './input/suspicious-keys.ts';
import { checkOptionNames } from './input/unknown-options.ts';
import { Payloads } from './payload/payloads.ts';

const DEFAULT_DEADLINE_MS = 10_000;
const NAME_BYTES_MAX = 64;

/** Returns the shared state of a connected client. */
export async function connect(url: string, options: ConnectOptions<PayloadTypes>): Promise<ClientContext> {
  reportRetiredOptions(checkOptionNames('connect', checkOptions(options)));
  checkOptionNames('tls', options.tls);
  checkOptionNames('onBehalfOf', options.onBehalfOf);
  const name = checkOptionalText(options.name, 'name') ?? 'ledgerline-client';
  if (Buffer.byteLength(name) > NAME_BYTES_MAX) throw invalid(`the name has more than ${NAME_BYTES_MAX} bytes`);
  const payloads = new Payloads(options.types ?? {});
  const tracer = checkTracer(options.tracer);
  const target = parseTarget(url, options);
  const { addresses, onlyGivenAddresses } = target;
  const defaultDeadlineMs = checkDeadline(options.defaultDeadlineMs ?? DEFAULT_DEADLINE_MS);
  const clientOptions = withDrill(withReconcile(proxyOptionsOf(options.onBehalfOf), options), target);
  const forName = options.onBehalfOf?.name;
  const isForScoped = options.onBehalfOf?.role === 'scoped';
  const { deadlineMs, signal } = options;
  const tls = options.tls === undefined ? undefined : await TlsIdentity.open(options.tls);
  const cluster = new Cluster(addresses, name, tls, { onlyGivenAddresses, clientOptions, isForScoped, forName });
  const repeatsKeys = options.reconcile === true || REPEATS_KEYS in options;
  const context = clientContext(cluster, { payloads, defaultDeadlineMs, tracer, repeatsKeys });
  try {
    await withScope(context, { deadlineMs, signal, partition: 0 }, (scope) => firstContact(cluster, scope));
  } catch (cause) {
    context.ticker.clear();
    cluster.close();
    throw cause;
  }
  cluster.startRefreshing();
  return context;
}
