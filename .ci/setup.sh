# shellcheck shell=bash
# Sourced by .ci/run. It builds the project, installs every optional program of the tests, and starts a container
# engine. It exits if a program cannot be installed.
export PATH="$PATH:/usr/sbin:/sbin"

logs=$(mktemp -d)
engine_pid=

note() { echo "setup: $*" >&2; }
missing() { note "cannot set up $*, which the tests need"; exit 1; }

# Pings the engine directly, because newer Debian releases package the daemon without the docker command.
engine_responds() {
  node --input-type=module -e '
    import { get } from "node:http";
    const request = get({ socketPath: "/var/run/docker.sock", path: "/_ping", timeout: 2000 });
    request.on("response", (reply) => process.exit(reply.statusCode === 200 ? 0 : 1));
    request.on("timeout", () => process.exit(1)).on("error", () => process.exit(1));'
}

# Updates Debian's package lists, once.
update_lists() {
  if [ -e "$logs/apt.log" ]; then return 0; fi
  timeout 120 apt-get update </dev/null >"$logs/apt.log" 2>&1 || note "apt-get update failed; using the existing package lists"
}

# Installs the given Debian packages.
install() {
  if [ "$(id -u)" != 0 ] || ! command -v apt-get >/dev/null; then note "cannot install $*: this requires root on Debian"; return 1; fi
  note "installing $*"
  update_lists
  DEBIAN_FRONTEND=noninteractive timeout 300 apt-get -o DPkg::Lock::Timeout=60 -o DPkg::Options::=--force-confold \
    install -y --no-install-recommends "$@" </dev/null >>"$logs/apt.log" 2>&1 && return 0
  note "apt-get install failed:"
  tail -n 5 "$logs/apt.log" >&2
  return 1
}

# Puts the programs of a Debian package on PATH without installing it, which would start a system service.
unpack() {
  command -v apt-get >/dev/null || return 1
  update_lists
  (cd "$logs" && timeout 120 apt-get download "$1" && dpkg -x "$1"_*.deb "$1") </dev/null >>"$logs/apt.log" 2>&1 || return 1
  export PATH="$PATH:$logs/$1/usr/bin:$logs/$1/usr/sbin"
}

install_engine() {
  if command -v dockerd && command -v iptables; then return 0; fi >/dev/null
  install docker.io iptables
}

# One transaction installs all that are missing.
set_up_debian_programs() {
  local packages=()
  # The tools of the certificate, quickstart and real-disk tests.
  type openssl curl jq strace setpriv mkfs.ext4 mkfs.xfs >/dev/null 2>&1 || packages+=(openssl curl jq strace util-linux e2fsprogs xfsprogs)
  # A second protobuf implementation, for the tests of clients in other languages.
  { command -v protoc && /usr/bin/python3 -c 'import google.protobuf'; } >/dev/null 2>&1 || packages+=(protobuf-compiler python3-protobuf)
  # The browser in which the console and the chaos report are tested.
  command -v chromium >/dev/null || packages+=(chromium)
  # The independent oracle of the imports, the export and balances by value date.
  command -v hledger >/dev/null || packages+=(hledger)
  command -v javac >/dev/null || packages+=(default-jdk-headless)
  # Maven builds the Java client offline, from Debian's repository.
  local maven=(maven libjackson2-databind-java junit5 libsurefire-java libmaven-{compiler,resources,jar}-plugin-java)
  dpkg -s "${maven[@]}" >/dev/null 2>&1 || packages+=("${maven[@]}")
  # The PostgreSQL drivers of the Java and Go examples.
  local drivers=(libpostgresql-jdbc-java golang-github-lib-pq-dev)
  dpkg -s "${drivers[@]}" >/dev/null 2>&1 || packages+=("${drivers[@]}")
  [ "${#packages[@]}" = 0 ] || install "${packages[@]}"
}

# One environment, because each one resolves the channel's index again.
set_up_conda_programs() {
  local packages=(
    nodejs=26                                # the newest LTS version
    go-nocgo staticcheck                     # the Go client
    python=3.10 httpx                        # the Python client, on its oldest version
    mypy ruff hatchling pip psycopg          # its checks, its wheel and its examples
    grpcurl                                  # server reflection
    oauth2-proxy redis-server                # the sign-on proxy in front of the console, and its session store
    seaweedfs                                # the S3 server of the archive's tests
    actionlint                               # the linter of the hosted workflows
    kubernetes-helm                          # lints and renders the chart
    etcd kubernetes-server kubernetes-client # the control plane against which the manifests are tested
  )
  micromamba create -y -p "$logs/conda" -c conda-forge "${packages[@]}" </dev/null >"$logs/conda.log" 2>&1 && return 0
  tail -n 5 "$logs/conda.log" >&2
  return 1
}

# The tests start their own servers, so the package must not create a default cluster.
set_up_postgres() {
  if compgen -G '/usr/lib/postgresql/*/bin/postgres' >/dev/null; then return 0; fi
  local settings=/etc/postgresql-common/createcluster.conf
  if [ "$(id -u)" = 0 ] && command -v apt-get >/dev/null && [ ! -e "$settings" ]; then
    mkdir -p "${settings%/*}"
    echo 'create_main_cluster = false' >"$settings"
  fi
  install postgresql
}

# The pooler behind which the mirror is tested. Only its libraries are installed, because its package starts a service.
set_up_pgbouncer() {
  if pgbouncer --version >/dev/null 2>&1; then return 0; fi
  update_lists
  mapfile -t libraries < <(apt-cache depends pgbouncer | awk '/Depends: lib/ { print $2 }')
  install --no-upgrade "${libraries[@]}" && unpack pgbouncer && pgbouncer --version >/dev/null
}

# promtool checks the metrics and alerts.
set_up_promtool() {
  command -v promtool >/dev/null || unpack prometheus
}

# The reverse proxy with which the documented configuration is tested. Running it checks that its libraries are present.
set_up_nginx() {
  command -v nginx >/dev/null || unpack nginx || return 1
  nginx -v 2>/dev/null
}

# Builds better-sqlite3 for the Node.js that runs the tests, because its package contains no binary. Optimizing it
# would take longer than all of its tests.
set_up_sqlite() {
  make build >"$logs/build.log" 2>&1 && CFLAGS=-O0 CXXFLAGS=-O0 npm explore better-sqlite3 -- npm run build-release </dev/null >>"$logs/build.log" 2>&1 && return 0
  tail -n 30 "$logs/build.log" >&2
  return 1
}

# The generators of clients from /openapi.json. They are not in package.json, because they need TypeScript 5.
set_up_generators() {
  npm install --prefix "$logs/generators" --ignore-scripts --no-audit \
    openapi-typescript@7.13.0 openapi-fetch@0.17.0 typescript@5.9.3 quicktype@23.3.25 </dev/null >"$logs/generators.log" 2>&1 || return 1
  export PATH="$PATH:$logs/generators/node_modules/.bin"
}

# Starts dockerd detached from this script's streams, and waits until it responds.
start_engine() {
  setsid nohup dockerd </dev/null >"$logs/dockerd.log" 2>&1 &
  engine_pid=$!
  for _ in $(seq 60); do
    if engine_responds; then return 0; fi
    kill -0 "$engine_pid" 2>/dev/null || break
    sleep 0.5
  done
  stop_engine
  note "dockerd does not respond:"
  tail -n 5 "$logs/dockerd.log" >&2
  return 1
}

# Stops the engine only if this script started it.
stop_engine() {
  if [ -z "$engine_pid" ]; then return 0; fi
  kill "$engine_pid" 2>/dev/null || true
  wait "$engine_pid" 2>/dev/null || true
  engine_pid=
}

set_up_engine() {
  if [ -n "${DOCKER_HOST:-}" ] || engine_responds; then return 0; fi
  if [ "$(id -u)" != 0 ]; then note "no container engine is running, and only root can start one"; return 1; fi
  install_engine || return 1
  # The installation may have started it.
  if engine_responds; then return 0; fi
  if start_engine; then return 0; fi
  # Some kernels support only the legacy backend of iptables.
  command -v iptables-legacy ip6tables-legacy >/dev/null || return 1
  note "retrying with iptables-legacy"
  mkdir "$logs/bin"
  for name in iptables ip6tables; do ln -s "$(command -v "$name-legacy")" "$logs/bin/$name"; done
  PATH="$logs/bin:$PATH" start_engine
}

trap 'stop_engine; rm -rf "$logs"' EXIT
# These run in the background, while the other steps wait for downloads.
set_up_sqlite &
sqlite=$!
set_up_conda_programs &
conda=$!
set_up_engine || missing "a container engine"
set_up_debian_programs || missing "the programs from Debian"
set_up_postgres || missing "PostgreSQL"
set_up_pgbouncer || missing "PgBouncer"
set_up_promtool || missing "promtool"
set_up_nginx || missing "nginx"
set_up_generators || missing "openapi-typescript and quicktype"
wait "$conda" || missing "the programs from conda-forge"
wait "$sqlite" || missing "the build and better-sqlite3"
export PATH="$PATH:$logs/conda/bin"
export LEDGERLINE_PYTHON="$logs/conda/bin/python3"
export LEDGERLINE_NEWER_NODE="$logs/conda/bin/node"
