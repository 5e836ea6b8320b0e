// The level and the meaning of each event that a gateway or a feed logs. `make pages` writes them to
// docs/reference/log-events.md, and a test finds events in the source that are missing here.

export type EventMeanings = Readonly<Record<string, readonly [level: 'info' | 'warn' | 'error', meaning: string]>>;

export const GATEWAY_EVENTS: EventMeanings = {
  listening: ['info', 'The gateway accepts requests at `url`.'],
  stopping: ['info', 'A graceful shutdown has begun, and the requests in flight are finishing.'],
  stopped: ['info', 'The gateway has stopped. The level is `warn` if `interrupted` is above 0.'],
  'cluster-reachable': ['info', 'The gateway has connected to the cluster.'],
  'cluster-unavailable': [
    'error',
    'The gateway cannot use the cluster, so `/readyz` fails. `reason` has the cause, and `next` the next step.',
  ],
  'partition-unreachable': [
    'error',
    'The gateway has [lost the leader](../operating/gateway.md#losing-the-cluster) of `partition`. Check `ledgerline status`, and the network to the nodes.',
  ],
  'partition-reachable': ['info', 'The leader of `partition` responds again.'],
  'request-refused': ['warn', 'The gateway refused a `call` with `status`. `detail` has the reason.'],
  'connection-limit': [
    'warn',
    'The gateway is at its connection `limit`. Find the source of the connections, or raise the setting that the message names.',
  ],
  'certificates-renewed': ['info', 'The gateway has loaded the changed TLS `file`.'],
  'certificates-refused': [
    'error',
    'A TLS file is unusable or cannot be read, so the previous one stays in effect. Correct `reason` before the next restart.',
  ],
  'certificate-warning': [
    'warn',
    'A certificate or a CRL needs attention, for `reason`. [Renew it](../operating/tls.md#certificate-rotation).',
  ],
  'tokens-loaded': ['info', 'The gateway has loaded `count` tokens from `file`.'],
  'tokens-unusable': ['error', 'The tokens file is missing or invalid, so every token gets 503. Correct `reason`.'],
  'issuers-loaded': ['info', 'The gateway has loaded `count` issuers from `file`.'],
  'issuers-unusable': ['error', 'The issuers file is missing or invalid, so every JWT gets 503. Correct `reason`.'],
  'reload-stalled': [
    'error',
    'A read of the tokens or issuers `file` hangs, so changes and revocations do not take effect. Check its volume.',
  ],
  'issuer-keys-loaded': ['info', 'The gateway has fetched the signing keys of `issuer`.'],
  'issuer-keys-unavailable': [
    'error',
    'The [keys](../operating/sign-in.md#keys) of `issuer` cannot be fetched. Correct `reason` without a restart, which would discard the cached keys.',
  ],
  'subjects-not-audited': [
    'warn',
    'Several subjects of `issuer` can write under one name. Add `--audit-file` to [record which one writes](../operating/sign-in.md#audit-a-shared-name).',
  ],
};

export const FEED_EVENTS: EventMeanings = {
  'feed-listening': ['info', 'The feed serves metrics and health checks on `port`.'],
  'feed-state': ['info', 'The feed has entered `state`. After `feed-retrying`, this reports the recovery.'],
  'feed-retrying': [
    'warn',
    "The feed retries after a failure. Correct `reason`. A webhook adds the `webhookId` and the receiver's `response`.",
  ],
  'feed-warning': [
    'warn',
    'The process has emitted a warning. Most have a `code`, such as `LEDGERLINE_STORE_OUTAGE` for a database outage.',
  ],
  'feed-stopping': ['info', 'The feed received a signal, and shuts down.'],
  'mirror-backfill': ['info', 'The mirror reads earlier offsets again, to fill its refund columns.'],
  'mirror-backfill-incomplete': [
    'warn',
    'The cluster no longer has these offsets, so any refunds among them keep null in the refund columns.',
  ],
  'webhook-started': ['info', 'The webhook starts with these settings.'],
  'webhook-prefix-outside-grant': [
    'warn',
    'The grant cannot read the accounts with `prefix`, so their transactions may not be sent. Check `--account-prefix` and the grant.',
  ],
  'mirror-rewinding': ['info', 'A restore has lost mirrored transactions, and the mirror returns to the offsets in `forks`.'],
  'mirror-rewound': [
    'warn',
    'The mirror has moved `lost` transactions after `offset` to `lost_transactions`. Check that they are resubmitted.',
  ],
  'mirror-publication': ['warn', 'A rewind affects a publication of the mirror. Check its subscribers.'],
  'mirror-unpublished': [
    'warn',
    'A publication may cover only another mirror of this ledger. After a rebuild, move it as the message states.',
  ],
  'webhook-rewound': [
    'warn',
    'A restore has lost the checkpoint, so delivery continues after `offset`. Resubmitted payments are sent again.',
  ],
  'webhook-without-checkpoint': [
    'warn',
    'The database has no checkpoint, so the webhook starts at `offset`. Unless this is its first start, check the database: transactions are repeated.',
  ],
  'publisher-started': ['info', 'The publisher starts with these settings.'],
  'publisher-prefix-outside-grant': ['warn', 'As `webhook-prefix-outside-grant`.'],
  'publisher-rewound': ['warn', 'As `webhook-rewound`.'],
  'publisher-without-checkpoint': ['warn', 'As `webhook-without-checkpoint`.'],
  'publisher-destination-changed': ['warn', 'The events up to the checkpoint went to `previous`. Replay them if `destination` needs them.'],
  'publisher-resumed': ['info', 'The NATS stream already has the events up to `offset`, so they are not sent again.'],
  'publisher-oversize': ['warn', 'The broker refused the event at `offset` as too large, and has received a reference instead.'],
  'publisher-topic-unchecked': ['warn', 'The publisher cannot read the settings of the Kafka topic. Check that it is not compacted.'],
  'publisher-stream-unbatched': [
    'warn',
    'The NATS stream is replicated without `allow_atomic`, or its server is old. It gets one event for each round trip.',
  ],
  'publisher-stream-unchecked': [
    'warn',
    'The NATS stream has `republish`, and the publisher may not check that no other stream stores those subjects.',
  ],
  'publisher-stream-truncated': [
    'error',
    'The NATS stream has lost the acknowledged messages from `sequence` on. Nothing is sent until `ledgerline publish move`.',
  ],
};
