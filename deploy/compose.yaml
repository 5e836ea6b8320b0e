# An evaluation setup on one machine: three nodes with TLS, and their HTTP gateway.
# deploy/README.md has the commands. The profiles monitoring, mirror and webhook add further services.
# The image contains deploy/node.yaml as its configuration; this file only overrides some keys.
name: ledgerline

x-image: &image
  image: ledgerline:0.9.0
  build:
    context: ..
    dockerfile: deploy/Dockerfile

x-node: &node
  <<: *image
  restart: unless-stopped
  stop_grace_period: 10s
  # `debug bundle` writes to the working directory.
  working_dir: /tmp
  depends_on: { certificates: { condition: service_completed_successfully } }
  # A readiness check (the node knows every partition's leader), so that `up --wait` returns once the cluster works. A
  # failure restarts nothing.
  healthcheck:
    test: ["CMD", "node", "/app/build/bin/ledgerline.js", "health", "--url", "ledgerline://127.0.0.1:7401", "--timeout", "4s"]

x-environment: &environment
  LEDGERLINE_TLS_CA: /etc/ledgerline/certs/ca.crt
  LEDGERLINE_LOG_LEVEL: ${LEDGERLINE_LOG_LEVEL:-}
  # This port is not published on the host.
  LEDGERLINE_METRICS_LISTEN: 0.0.0.0:7601
  # For commands in the container: docker compose -f deploy/compose.yaml exec n1 ledgerline status
  LEDGERLINE_URL: ledgerline://n1:7401,n2:7401,n3:7401

x-feed: &feed
  <<: *node
  depends_on:
    n1: { condition: service_healthy }
    postgres: { condition: service_healthy }
  # A delivery in flight takes up to 15 seconds.
  stop_grace_period: 30s
  healthcheck:
    test: ["CMD", "node", "/app/health-check.mjs", "health", "--check", "readiness"]

x-feed-environment: &feed-environment
  LEDGERLINE_URL: ledgerline://n1:7401,n2:7401,n3:7401
  LEDGERLINE_TLS_CA: /etc/ledgerline/certs/ca.crt
  LEDGERLINE_DATABASE: postgres://postgres@/postgres?host=/var/run/postgresql

services:
  # Creates any missing certificates and exits.
  certificates:
    <<: *image
    command:
      [
        "certs",
        "init",
        "n1",
        "n2",
        "n3",
        "--days",
        "3650",
        "--dir",
        "/etc/ledgerline/certs",
        "--gateway",
        "gateway",
        "--gateway",
        "localhost",
        "--gateway",
        "127.0.0.1",
      ]
    network_mode: none
    volumes: ["certificates:/etc/ledgerline/certs"]
  n1:
    <<: *node
    environment:
      <<: *environment
      LEDGERLINE_NODE_ID: n1
      LEDGERLINE_TLS_CERTIFICATE: /etc/ledgerline/certs/n1.crt
      LEDGERLINE_TLS_KEY: /etc/ledgerline/certs/n1.key
    ports: ["127.0.0.1:7401:7401"]
    volumes: ["n1:/var/lib/ledgerline", "certificates:/etc/ledgerline/certs:ro", "scratch:/tmp"]
  n2:
    <<: *node
    environment:
      <<: *environment
      LEDGERLINE_NODE_ID: n2
      LEDGERLINE_TLS_CERTIFICATE: /etc/ledgerline/certs/n2.crt
      LEDGERLINE_TLS_KEY: /etc/ledgerline/certs/n2.key
    ports: ["127.0.0.1:7402:7401"]
    volumes: ["n2:/var/lib/ledgerline", "certificates:/etc/ledgerline/certs:ro", "scratch:/tmp"]
  n3:
    <<: *node
    environment:
      <<: *environment
      LEDGERLINE_NODE_ID: n3
      LEDGERLINE_TLS_CERTIFICATE: /etc/ledgerline/certs/n3.crt
      LEDGERLINE_TLS_KEY: /etc/ledgerline/certs/n3.key
    ports: ["127.0.0.1:7403:7401"]
    volumes: ["n3:/var/lib/ledgerline", "certificates:/etc/ledgerline/certs:ro", "scratch:/tmp"]

  # The HTTP API and the console, at https://127.0.0.1:7400. A caller needs a token or a client certificate.
  gateway:
    <<: *node
    command: ["gateway"]
    # The requests in flight get up to 15 seconds.
    stop_grace_period: 20s
    healthcheck:
      test: ["CMD", "node", "/app/health-check.mjs", "health", "--check", "readiness"]
    environment:
      LEDGERLINE_URL: ledgerline://n1:7401,n2:7401,n3:7401
      LEDGERLINE_TLS_CA: /etc/ledgerline/certs/ca.crt
      LEDGERLINE_TLS_CERTIFICATE: /etc/ledgerline/certs/gateway.crt
      LEDGERLINE_TLS_KEY: /etc/ledgerline/certs/gateway.key
      LEDGERLINE_GATEWAY_LISTEN: 0.0.0.0:7400
      LEDGERLINE_GATEWAY_HTTPS_CERTIFICATE: /etc/ledgerline/certs/gateway.crt
      LEDGERLINE_GATEWAY_HTTPS_KEY: /etc/ledgerline/certs/gateway.key
      LEDGERLINE_GATEWAY_HTTPS_CLIENT_CA: /etc/ledgerline/certs/ca.crt
      LEDGERLINE_GATEWAY_TOKENS: /etc/ledgerline/gateway/tokens.txt
    ports: ["127.0.0.1:7400:7400"]
    volumes: ["tokens:/etc/ledgerline/gateway", "certificates:/etc/ledgerline/certs:ro"]

  # The database of the feeds. It has no password, so it is reachable only through its socket.
  postgres:
    profiles: [mirror, webhook]
    image: postgres:17
    restart: unless-stopped
    network_mode: none
    environment: { POSTGRES_HOST_AUTH_METHOD: trust }
    # The temporary server that initializes the database does not listen on TCP.
    healthcheck: { test: ["CMD", "pg_isready", "--host", "127.0.0.1"], interval: 2s, retries: 30 }
    volumes: ["postgres:/var/lib/postgresql/data", "postgres-socket:/var/run/postgresql"]
  mirror:
    <<: *feed
    profiles: [mirror]
    command: ["mirror", "run", "--listen", "0.0.0.0:7602"]
    environment:
      <<: *feed-environment
      LEDGERLINE_TLS_CERTIFICATE: /etc/ledgerline/certs/books.crt
      LEDGERLINE_TLS_KEY: /etc/ledgerline/certs/books.key
    volumes: ["postgres-socket:/var/run/postgresql", "certificates:/etc/ledgerline/certs:ro"]
  webhook:
    <<: *feed
    profiles: [webhook]
    command: >-
      webhook run orders --to=${WEBHOOK_URL:-} --secret-file /etc/ledgerline/orders.secret --from beginning
      --listen 0.0.0.0:7602
    environment:
      <<: *feed-environment
      LEDGERLINE_TLS_CERTIFICATE: /etc/ledgerline/certs/orders.crt
      LEDGERLINE_TLS_KEY: /etc/ledgerline/certs/orders.key
    volumes:
      - postgres-socket:/var/run/postgresql
      - certificates:/etc/ledgerline/certs:ro
      - ${WEBHOOK_SECRET_FILE:-/dev/null}:/etc/ledgerline/orders.secret:ro

  prometheus:
    profiles: [monitoring]
    image: prom/prometheus:v3.13.2
    restart: unless-stopped
    ports: ["127.0.0.1:9090:9090"]
    volumes:
      - ./monitoring/prometheus.yaml:/etc/prometheus/prometheus.yml:ro
      - ./monitoring/alerts.yaml:/etc/prometheus/alerts.yaml:ro
      - prometheus:/prometheus
  grafana:
    profiles: [monitoring]
    image: grafana/grafana:13.3.3
    restart: unless-stopped
    # Anonymous read-only access from this machine. Login is disabled.
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_BASIC_ENABLED: "false"
      GF_AUTH_DISABLE_LOGIN_FORM: "true"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/ledgerline/dashboard.json
    ports: ["127.0.0.1:3000:3000"]
    volumes:
      - ./monitoring/dashboard.json:/etc/ledgerline/dashboard.json:ro
      - ./monitoring/grafana-datasource.yaml:/etc/grafana/provisioning/datasources/ledgerline.yaml:ro
      - ./monitoring/grafana-dashboards.yaml:/etc/grafana/provisioning/dashboards/ledgerline.yaml:ro

# Each node's data. A node that loses its volume cannot return, and must be replaced by a node with a new id: see
# docs/operating/maintenance.md.
volumes:
  n1:
  n2:
  n3:
  certificates:
  # Shared, so that a backup outlives the container that saved it, and every node can restore it.
  scratch:
  tokens:
  postgres:
  postgres-socket:
  prometheus:
