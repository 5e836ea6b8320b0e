// The schema of a node's configuration. `make pages` generates docs/reference/configuration.md from its metadata:
// `title` names a type, and `defaultText` states a default that is not a plain value of the schema.
import * as z from 'zod';
import { DEFAULT_STORAGE_OPTIONS } from '../../consensus/ports/storage-options.ts';
import { ACCOUNTS_MEMORY_BYTES, DEFAULT_CLUSTER_LIMITS, MEMBERS_MAX, PARTITIONS_MAX } from '../../consensus/vocabulary/limits.ts';
import { isAddress } from '../../consensus/vocabulary/node-id.ts';
import { ARCHIVE_SCHEME } from '../../log/archive/stores/archive-url.ts';
import { SERVER_SIDE_ENCRYPTIONS } from '../../log/archive/stores/object-store.ts';
import { LIMITS_ROLES } from '../../rpc/clients/account-guard.ts';
import { DEFAULT_CLIENT_LIMITS } from '../../rpc/limits/client-usage.ts';
import { ARCHIVE_URL_FORMS, intendedArchiveUrl } from '../shared/archive-url-hint.ts';
import { bytesAmount, parseBytes, parseMilliseconds } from '../shared/units.ts';
import { ARCHIVE_CACHE_BYTES, SNAPSHOT_INTERVAL_BYTES_MIN } from './archive/archive-config.ts';
import { count, inUnits, nodeId } from './config-values.ts';
import { placesSchema } from './pod-identity.ts';
import { raftSchema } from './raft-schema.ts';

export const LOG_LEVELS = ['trace', 'debug', 'info', 'warn', 'error', 'fatal', 'silent'] as const;

/** `received` acknowledges before fsync: see docs/guarantees.md. */
export const ACKNOWLEDGE = ['durable', 'received'] as const;

/** The environment variables that override individual keys of the file. */
export const CONFIG_VARIABLES: Readonly<Record<string, readonly string[]>> = {
  LEDGERLINE_NODE_ID: ['node', 'id'],
  LEDGERLINE_NODE_DATA: ['node', 'data'],
  LEDGERLINE_LISTEN_CLIENT: ['listen', 'client'],
  LEDGERLINE_LISTEN_PEER: ['listen', 'peer'],
  LEDGERLINE_STORAGE_RETENTION: ['storage', 'retention'],
  LEDGERLINE_ARCHIVE_URL: ['archive', 'url'],
  LEDGERLINE_TLS_CA: ['tls', 'ca'],
  LEDGERLINE_TLS_CERTIFICATE: ['tls', 'certificate'],
  LEDGERLINE_TLS_KEY: ['tls', 'key'],
  LEDGERLINE_TLS_PASSPHRASE_FILE: ['tls', 'passphraseFile'],
  LEDGERLINE_LOG_LEVEL: ['log', 'level'],
  LEDGERLINE_LOG_FILE: ['log', 'file'],
  LEDGERLINE_AUDIT_FILE: ['audit', 'file'],
  LEDGERLINE_METRICS_LISTEN: ['metrics', 'listen'],
  LEDGERLINE_TRACING_ENDPOINT: ['tracing', 'endpoint'],
};

const address = z
  .string('expected host:port, e.g. 10.0.0.1:7401')
  .refine(isAddress, 'expected host:port with a port from 1 to 65535, e.g. 10.0.0.1:7401 or [::1]:7401')
  .meta({ title: 'host:port' });

/** A bare port number binds to loopback. */
const localAddress = z.preprocess((value) => (/^\d+$/.test(String(value)) ? `127.0.0.1:${value}` : value), address);

const path = (kind: string) => z.string(`expected the path of ${kind}`).min(1, `expected the path of ${kind}`).meta({ title: 'path' });

const oneOf = <const T extends readonly string[]>(values: T) => z.enum(values, `expected one of ${values.join(', ')}`);

const sizeText = (bytes: number): string => `\`${bytesAmount(bytes).replace(/(\.0)? /, '')}\``;

const byteSize = (min: number, example: string) =>
  inUnits(`expected a size with its unit, e.g. ${example}`, parseBytes, min).meta({
    title: min === 0 ? 'size' : `size, at least ${sizeText(min)}`,
  });

const node = z.strictObject({
  id: nodeId.describe(
    'The id of this node: 1 to 64 characters of `a-z`, `0-9` and `-`. It must be listed in `cluster.initialMembers` or, for a joining node, must never have been used in the cluster.',
  ),
  data: path('a directory').describe(
    'The data directory, which is created if it is missing. It is permanently tied to this node and cluster: a node whose directory was wiped cannot return under its old id.',
  ),
});

const OWN_ADDRESS = "this node's address in `cluster.initialMembers` or `cluster.places`";

const listen = z.strictObject({
  client: address.optional().meta({ description: 'The address to bind for clients.', defaultText: OWN_ADDRESS }),
  peer: address.optional().meta({ description: 'The address to bind for the other nodes.', defaultText: OWN_ADDRESS }),
});

const clusterLimits = z.strictObject({
  transactionBytesMax: count(1024, 4 * 1024 * 1024)
    .optional()
    .meta({ description: 'The maximum encoded size of one transaction, in bytes.', default: DEFAULT_CLUSTER_LIMITS.transactionBytesMax }),
  locksMax: count(1, 4096)
    .optional()
    .meta({ description: 'The maximum number of locks in one transaction.', default: DEFAULT_CLUSTER_LIMITS.locksMax }),
  lockRows: count(1024, 16 * 1024 * 1024)
    .optional()
    .meta({
      description: 'The number of recent lock writes that each partition tracks. An older `seen` is rejected with `STALE`.',
      default: DEFAULT_CLUSTER_LIMITS.lockRows,
    }),
  recentKeys: count(1024, 64 * 1024 * 1024)
    .optional()
    .meta({
      description: 'The number of generated idempotency keys that each partition remembers. Named keys never expire.',
      default: DEFAULT_CLUSTER_LIMITS.recentKeys,
    }),
});

const member = z.strictObject({
  id: nodeId.describe('The id of the node.'),
  peer: address.describe('The address that other nodes dial.'),
  client: address.describe('The address that clients dial.'),
});

const cluster = z.strictObject({
  initialMembers: z
    .array(member, 'expected a list of {id, peer, client}')
    .min(1, 'expected at least one member')
    .max(MEMBERS_MAX, `expected at most ${MEMBERS_MAX} members`)
    .optional()
    .describe(
      'The nodes that bootstrap the cluster. The cluster bootstraps once, when all of them are up and agree on this whole section. From then on it tracks its own membership, so updating this list after a change is optional.',
    ),
  join: z
    .array(address, 'expected a list of peer addresses')
    .min(1, 'expected at least one peer address')
    .max(MEMBERS_MAX, `expected at most ${MEMBERS_MAX} peer addresses`)
    .optional()
    .describe(
      'The peer addresses of some nodes of a running cluster. The node waits until you run `ledgerline members add`. `partitions`, `limits` and `acknowledge` then come from the cluster, and can be omitted.',
    ),
  places: placesSchema
    .optional()
    .describe(
      "Stable identities, such as the pods of a StatefulSet. `node.id` is then the pod's name, which ends with its ordinal. A pod that has lost its data directory rejoins: it exits once, and restarts with a new node id. See [Stable pod identities](chart.md#stable-pod-identities).",
    ),
  partitions: count(1, PARTITIONS_MAX)
    .optional()
    .meta({ description: 'The number of totally ordered logs, each with its own leader.', default: 1 }),
  limits: clusterLimits.prefault({}).describe('The limits of transactions and of deduplication.'),
  acknowledge: oneOf(ACKNOWLEDGE).optional().meta({
    description:
      'When a transaction is acknowledged. `durable`: once a majority has fsynced it. `received`: once a majority has it in memory. That is faster on slow disks, but [a crash can lose acknowledged transactions](../guarantees.md#asynchronous-fsync-acknowledge-received).',
    default: 'durable',
  }),
});

const retention = z.union(
  [
    z.enum(['everything', 'snapshot']).transform((keep) => ({ keep })),
    z.strictObject({ bytes: byteSize(0, '10GiB') }).transform(({ bytes }) => ({ keep: 'bytes' as const, bytes })),
    z
      .strictObject({ age: inUnits('expected a time with its unit, e.g. 30d for 30 days', parseMilliseconds) })
      .transform(({ age }) => ({ keep: 'age' as const, ms: age })),
  ],
  'expected everything, snapshot, { bytes: 10GiB } or { age: 30d }',
);

const storage = z.strictObject({
  retention: retention.default(DEFAULT_STORAGE_OPTIONS.retention).meta({
    title: '`everything` | `snapshot` | `{ bytes: size }` | `{ age: duration }`',
    description:
      'How much of the log to retain. `snapshot` drops the entries that the snapshots cover. `bytes` and `age` drop the entries beyond that size or age. Only whole segments are deleted, so a small log may not shrink. Entries after the older of the two newest complete snapshots are kept. A reader of dropped entries gets `COMPACTED`. With an `archive`, thin snapshots count as well, only archived entries are dropped, and they stay readable. `bytes` is then a ceiling for the log of each partition while the archive keeps up: segments shrink to an eighth of it (1 to 64 MiB), and compaction leaves up to half of it free for growth.',
    defaultText: `\`${DEFAULT_STORAGE_OPTIONS.retention.keep}\``,
  }),
  snapshotInterval: byteSize(SNAPSHOT_INTERVAL_BYTES_MIN, '24MiB')
    .optional()
    .meta({
      description:
        'The minimum log growth between two snapshots. With large snapshots the interval rises to three times this value, and it is never less than the size of a snapshot.',
      defaultText: `${sizeText(DEFAULT_STORAGE_OPTIONS.snapshotIntervalBytes)}, or with an \`archive\` at most a sixteenth of \`retention.bytes\``,
    }),
  spaceReserve: byteSize(0, '256MiB')
    .default(DEFAULT_STORAGE_OPTIONS.spaceReserveBytes)
    .meta({
      description:
        'The free space to reserve on the file system. Below it, the node refuses transactions and transfers its leaderships, but still serves reads. It resumes automatically when space is available again.',
      defaultText: sizeText(DEFAULT_STORAGE_OPTIONS.spaceReserveBytes),
    }),
  keyMemory: byteSize(1024, '512MiB').optional().meta({
    description:
      'The memory for the filters of the key index, for all partitions together. Beyond it, each new idempotency key costs disk reads. See [sizing](../operating/sizing.md#memory-for-the-key-index).',
    defaultText: 'a fifth of the memory of the machine or its cgroup',
  }),
  // A scrub rate may be small, so any plain number is accepted as bytes.
  scrubRate: inUnits('expected a size, e.g. 1MiB', (value) => parseBytes(value, { plainMin: 0 }))
    .default(DEFAULT_STORAGE_OPTIONS.scrubBytesPerSecond)
    .meta({
      title: 'size',
      description: 'The bytes per second at which stored files are reread to detect corruption, at most once an hour. 0 disables it.',
      defaultText: sizeText(DEFAULT_STORAGE_OPTIONS.scrubBytesPerSecond),
    }),
});

const isHttpUrl = (url: string): boolean => URL.canParse(url) && /^https?:$/.test(new URL(url).protocol);

const ARCHIVE_URL = `expected ${ARCHIVE_URL_FORMS}`;
const STORE_PROXY = 'expected an HTTP or HTTPS URL without credentials, e.g. http://proxy.example.com:3128';
const KMS_KEY = 'expected the id, alias or ARN of a KMS key';
const STORE_ENDPOINT = 'expected an HTTP or HTTPS URL without credentials, e.g. https://s3.example.com';
const STORE_CREDENTIALS = ['static', 'instance', 'container', 'web-identity'] as const;

const archiveUrl = z
  .string(ARCHIVE_URL)
  .regex(ARCHIVE_SCHEME, { error: ({ input }) => `expected ${intendedArchiveUrl(String(input)) ?? ARCHIVE_URL_FORMS}` });
const storeUrl = (expected: string) => z.string(expected).refine((url) => isHttpUrl(url) && !url.includes('@'), expected);

const archive = z.strictObject({
  url: archiveUrl.meta({
    title: 'URL',
    description:
      '`s3://bucket/prefix` for S3, `gs://bucket/prefix` for Google Cloud Storage, `azblob://container/prefix` for Azure Blob Storage, or `file:///path` for a directory that all nodes share. The directory must exist, outside the data directory. A node never creates it, so that an unmounted volume cannot pass for an unused location.',
  }),
  endpoint: storeUrl(STORE_ENDPOINT).optional().meta({
    title: 'URL',
    description:
      'The endpoint of the store. For Azure, it names the account, as in `https://ACCOUNT.blob.core.windows.net`, and is required unless `credentials` is `static`.',
    defaultText:
      "for S3, `AWS_ENDPOINT_URL_S3`, `AWS_ENDPOINT_URL`, or the AWS endpoint of the region; for Google, its public endpoint; for Azure, the connection string's",
  }),
  region: z.string('expected a region, e.g. eu-west-1').min(1, 'expected a region, e.g. eu-west-1').optional().meta({
    description: 'The region of an S3 bucket. Other providers ignore it.',
    defaultText: "`AWS_REGION`, `AWS_DEFAULT_REGION`, the profile's region, or `us-east-1`",
  }),
  pathStyle: z.boolean('expected true or false').optional().meta({
    title: '`true` | `false`',
    description: 'Puts an S3 bucket in the path of a request instead of the host name. Other providers ignore it.',
    defaultText: '`true` with a custom endpoint',
  }),
  credentials: oneOf(STORE_CREDENTIALS).optional().meta({
    description:
      "The source of the credentials. `static` uses the `AWS_*` variables or the shared credentials file, the service account key in `GOOGLE_APPLICATION_CREDENTIALS`, or `AZURE_STORAGE_CONNECTION_STRING`. `instance` contacts the provider's metadata service, `web-identity` its token service, and `container`, only for S3, the container credentials endpoint.",
    default: 'static',
  }),
  proxy: storeUrl(STORE_PROXY).optional().meta({
    title: 'URL',
    description: 'The HTTP proxy through which the node reaches the store and its token service.',
    defaultText: 'with `NODE_USE_ENV_PROXY=1`, `HTTPS_PROXY` or `HTTP_PROXY` unless `NO_PROXY` exempts the host; otherwise none',
  }),
  serverSideEncryption: oneOf(SERVER_SIDE_ENCRYPTIONS).optional().meta({
    description: 'The server-side encryption that every upload to S3 requests, in the header `x-amz-server-side-encryption`.',
    defaultText: "`aws:kms` with `archive.kmsKeyId`, and otherwise the bucket's default",
  }),
  kmsKeyId: z
    .string(KMS_KEY)
    .regex(/^[!-~]+$/, KMS_KEY)
    .optional()
    .meta({
      description: 'The id, alias or ARN of the KMS key for `aws:kms` or `aws:kms:dsse`. Only for S3.',
      defaultText: 'the key that the store selects',
    }),
  keyFile: path('a file').optional().meta({
    description: 'The file with the key that encrypts the archive. Without the key, the archive cannot be read or restored.',
    defaultText: 'no encryption',
  }),
  formerKeyFiles: z.array(path('a file'), 'expected a list of files').optional().meta({
    title: 'list of paths',
    description: 'Replaced keys. Nodes and `restore` try them on earlier archives, but never on the one at `url`.',
    defaultText: 'none',
  }),
  cache: byteSize(1024 * 1024, '128MiB, and at least 1MiB')
    .default(ARCHIVE_CACHE_BYTES)
    .meta({ description: 'The memory for caching archived entries, for all partitions.', defaultText: sizeText(ARCHIVE_CACHE_BYTES) }),
});

const earlierArchive = archive
  .pick({ endpoint: true, region: true, pathStyle: true, credentials: true, proxy: true, keyFile: true })
  .extend({
    url: archiveUrl.meta({ title: 'URL', description: 'The location of the archive. The node only reads it.' }),
    movedFrom: archiveUrl.optional().meta({
      title: 'URL',
      description: 'The URL under which the cluster knows the archive, if it has moved.',
      defaultText: 'it has not moved',
    }),
  });

const LOST_THROUGH = 'expected an offset for each partition number, e.g. { 1: 5000 }';

const history = z.strictObject({
  archives: z.array(earlierArchive, 'expected a list of archives, each with a url').default([]).meta({
    title: 'list',
    description:
      'How to reach archives with older history, if their URL or settings have changed. An archive that the node does not know yet is taken to be a previous one of this cluster. List the newest first.',
    defaultText: 'the recorded settings',
  }),
  lostThrough: z
    .record(z.string().regex(/^[1-9]\d*$/, LOST_THROUGH), z.int(LOST_THROUGH).min(0, LOST_THROUGH), LOST_THROUGH)
    .default({})
    .meta({
      title: '`{ partition: offset }`',
      description:
        'Accepts that the archives lack transactions up to this offset of each partition. Reads of missing ones fail with COMPACTED.',
      defaultText: 'no loss is accepted',
    }),
});

const tls = z.strictObject({
  ca: path('a PEM or DER file').describe('The trusted CA certificates, as PEM or DER.'),
  certificate: path('a PEM or DER file').describe('The certificate of this node, as PEM or DER.'),
  key: path('a PEM or DER file').describe('The private key of the certificate, as PEM or DER.'),
  passphraseFile: path('a file').optional().describe('The file with the passphrase of an encrypted key.'),
  revoked: path('a PEM or DER file').optional().meta({
    description: 'The certificate revocation lists, as PEM, or one list as DER.',
    defaultText: '`crl.pem` next to `tls.ca`, if it exists',
  }),
  plain: z.literal('accepted', 'expected accepted, or omit the key').optional().meta({
    description: 'Makes both ports also accept plaintext connections. Use it only while migrating a cluster to TLS.',
    defaultText: 'TLS is required',
  }),
});

const log = z.strictObject({
  level: oneOf(LOG_LEVELS).default('info').describe('The lowest level to log. `info` logs one line of JSON for each state change.'),
  file: path('a file').optional().meta({ description: 'The log file.', defaultText: 'standard output' }),
});

const audit = z.strictObject({
  file: path('a file').optional().meta({
    description: 'The file of the audit log. It must be outside the data directory.',
    defaultText: '`audit.log` in the `LogsDirectory` under systemd, and no audit log elsewhere',
  }),
});

/** If the limit allowed less than one maximum-size message a second, clients would conclude that the node is down. */
const RATE_BYTES_MIN = 1024 * 1024;

const clientLimits = z.strictObject({
  connections: count(1, 1_000_000).default(DEFAULT_CLIENT_LIMITS.connections).describe('The maximum number of connections.'),
  streams: count(1, 1_000_000).default(DEFAULT_CLIENT_LIMITS.streams).describe('The maximum number of open calls.'),
  requestsPerSecond: count(1, 1_000_000_000)
    .default(DEFAULT_CLIENT_LIMITS.requestsPerSecond)
    .meta({ description: 'The rate of calls and transactions above which the client is throttled.', defaultText: 'unlimited' }),
  bytesPerSecond: byteSize(RATE_BYTES_MIN, '10MiB, and at least 1MiB')
    .default(DEFAULT_CLIENT_LIMITS.bytesPerSecond)
    .meta({ description: 'The rate of bytes sent and received above which the client is throttled.', defaultText: 'unlimited' }),
});

const metrics = z.strictObject({
  listen: localAddress.optional().meta({
    title: 'host:port or port',
    description: 'The address that serves `/metrics`, `/livez`, `/readyz` and `/caught-up`. A bare port number binds to 127.0.0.1.',
    defaultText: 'disabled',
  }),
});

const COLLECTOR_URL = 'expected the URL of an OTLP traces endpoint, e.g. http://127.0.0.1:4318/v1/traces';

const tracing = z.strictObject({
  endpoint: z.string(COLLECTOR_URL).refine(isHttpUrl, COLLECTOR_URL).optional().meta({
    title: 'URL',
    description: 'The OTLP/HTTP endpoint of a collector, such as `http://127.0.0.1:4318/v1/traces`.',
    defaultText: 'disabled, unless the `OTEL_*` variables name an endpoint',
  }),
});

const accounts = z.strictObject({
  limitsRole: oneOf(LIMITS_ROLES)
    .default('admin')
    .describe(
      'The minimum [role](../operating/tls.md) to open an account that can go below zero, to change a limit or a status, or to force a posting.',
    ),
  memory: byteSize(64 * 1024, '2GiB, and at least 64KiB')
    .optional()
    .meta({
      description:
        'The memory for the accounts and open holds of all partitions. At the limit, new accounts are refused with `ACCOUNTS_FULL`, and holds may use a quarter more. The default is lower on a node with [less than 3.25 GiB](../operating/sizing.md#memory-for-accounts).',
      defaultText: sizeText(ACCOUNTS_MEMORY_BYTES),
    }),
});

export const schema = z.strictObject({
  node: node.describe('The identity of this node. This section is required.'),
  listen: listen
    .prefault({})
    .describe('The addresses to bind. Set them if the advertised ones are not local, as in a container, and with `cluster.join`.'),
  cluster: cluster.describe(
    'The cluster that this node bootstraps or joins. This section is required, with exactly one of `initialMembers`, `join` and `places`. The other keys are fixed at bootstrap: they must be identical on every node, and keep their original values.',
  ),
  raft: raftSchema,
  storage: storage.prefault({}).describe('Retention, snapshots and disk space. The values may differ between nodes.'),
  archive: archive.optional().describe('The continuous archive of the log and its snapshots. Use the same location and key on all nodes.'),
  history: history
    .optional()
    .describe('[Earlier archives](../operating/archive.md#change-the-location), and history that is known to be lost.'),
  tls: tls
    .optional()
    .describe(
      'The [certificates](../operating/tls.md) for both ports. Without this section, any client that can reach a port can read and write the ledger.',
    ),
  log: log
    .prefault({})
    .describe('The [node log](../operating/monitoring.md#logs). On SIGHUP, the node reloads both keys and reopens the file.'),
  audit: audit
    .prefault({})
    .describe('The [audit log](../operating/monitoring.md#audit-log) of cluster changes, data exports and denied requests.'),
  limits: clientLimits
    .prefault({})
    .describe(
      'The [limits of each client](../operating/sizing.md#rate-limits-and-backpressure) on this node. A client is identified by the name in its certificate or, without TLS, by its address.',
    ),
  metrics: metrics.prefault({}).describe('The HTTP port for [metrics and health probes](../operating/monitoring.md#metrics).'),
  tracing: tracing.prefault({}).describe('The export of [spans](../operating/monitoring.md#tracing) for traced transactions.'),
  accounts: accounts.prefault({}).describe('The settings of [accounts](../accounts.md). Use the same values on all nodes.'),
});
