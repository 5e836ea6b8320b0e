# Every key of the file for `ledgerline deploy init`: docs/operating/first-install.md. Only `hosts` and `archive` are
# required. Paths are relative to this file. SITE stands for the directory in --out.

# The machines of the nodes, as host names or IPv4 addresses. By default, a node's id is the first label of its name.
# A node that is added later has `join: true`: docs/operating/maintenance.md#with-bundles.
hosts: [n1, n2.example.com, { host: 10.0.0.3, id: n3 }]
# The ids of former members.
removed: []

# Or { enabled: false }, with scheduled backups instead.
archive:
  # An unused location: s3://, gs://, azblob:// or file://. A directory must be shared by all nodes, and writable by the
  # user ledgerline. Create it first.
  url: s3://acme-ledger/production
  # Lines such as AWS_ACCESS_KEY_ID=VALUE or AZURE_STORAGE_CONNECTION_STRING='VALUE'. The bundles also get the file in
  # GOOGLE_APPLICATION_CREDENTIALS, whose path is relative to the credentials file. For the identity of a cloud machine,
  # set `config.archive.credentials: instance` instead.
  credentialsFile: s3.env
  # The encryption key, which changes only with `url`. By default, one is generated as SITE/secrets/archive.key.
  # keyFile: archive.key
  # The keys of earlier archives, if SITE is new. Otherwise they are already in SITE/secrets/former-keys.
  # formerKeyFiles: [old.key]
# Merged into node.yaml, except for `node`, `listen`, `tls` and `metrics`: docs/reference/configuration.md.
# `cluster` is fixed at bootstrap. Use absolute paths.
config:
  archive: { region: eu-west-1 }
  storage: { retention: { bytes: 10GiB } }

# The lifetime of a certificate. The CA lasts ten years. Safari accepts a gateway's certificate only up to 824 days.
tls: { days: 1825 }

# Each gets SITE/certs/NAME.crt and NAME.key. After you remove a client or lower its role, revoke its certificates.
clients:
  payments: { role: scoped }

gateway:
  # Any machines, also without a node. The default is the first two of `hosts`.
  machines: [n1, edge]
  # Further names by which callers reach it.
  hosts: [pay.example.com]
  # The highest role that a caller can have. Use writer if operators do not need the gateway.
  role: admin
  # Further flags.
  args: [--max-rate=500]

# A feed also takes `machines` and `args`. Its second instance is a standby. Feeds serve metrics on ports from 7602.
mirrors:
  books:
    # Contains a PostgreSQL URL, with an sslmode for a remote host: postgres://finance@db/books?sslmode=verify-full
    databaseFile: books.url
    # After a restore, continue where the histories part. Such a mirror also runs during the pause.
    rewind: false
webhooks:
  orders:
    to: https://orders.example.com/ledger
    from: beginning # or a time such as 2027-01-05T09:30:00Z, or now, which state.json records as a time
    databaseFile: books.url
    # A reader sends every transaction. With scoped, first set a grant that has the webhook's name.
    role: reader
    rewind: false
    # By default, the signing secret is generated as SITE/secrets/orders.secret.
    # secretFile: orders.secret
# See docs/brokers.md. A publisher also takes `role` and `rewind`, as a webhook does.
publishers:
  events:
    to: nats://mq1:4222,mq2:4222 # or kafka://a:9092,b:9092, or amqps://mq/VHOST
    from: beginning
    databaseFile: books.url
    stream: LEDGER # Kafka needs `topic` instead, and takes `keyTag`. RabbitMQ needs `exchange`
    subject: ledgerline # only NATS and RabbitMQ
    oversize: stop # or reference
    allowPlaintext: false # true connects without TLS
    tlsFirst: false # only NATS: true suits a server with handshake_first
    # The bundles get copies of these files, which only the publisher's user can read.
    # credentialsFile: events.json
    # brokerCa: broker-ca.crt
    # brokerCertificate: events.crt # a client certificate, which needs its key
    # brokerKey: events.key

# See docs/operating/restore.md.
# restore:
#   from: s3://acme-ledger/old # at another provider, its settings belong in config.history.archives
#   fenced: true # confirms that no old node can run again. A drill does not need it
#   reconciled: false # true resumes the cluster, and starts the gateways and the feeds
#   drill: false # true marks nothing and starts no feed. It needs its own SITE and machines
