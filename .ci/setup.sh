#!/usr/bin/env bash
# Installs the given prerequisites of test/support/prerequisites.ts, unless they are present. Debian's packages go into
# the system, and all others into the directory that .ci/run provides. It fails if a program cannot be installed.
set -euo pipefail

programs=${LEDGERLINE_PROGRAMS:?only .ci/run calls this script}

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
  if [ -e "$programs/apt.log" ]; then return 0; fi
  timeout 120 apt-get update </dev/null >"$programs/apt.log" 2>&1 || note "apt-get update failed; using the existing package lists"
}

# Installs the given Debian packages.
install() {
  if [ "$(id -u)" != 0 ] || ! command -v apt-get >/dev/null; then note "cannot install $*: this requires root on Debian"; return 1; fi
  note "installing $*"
  update_lists
  DEBIAN_FRONTEND=noninteractive timeout 300 apt-get -o DPkg::Lock::Timeout=60 -o DPkg::Options::=--force-confold \
    install -y --no-install-recommends "$@" </dev/null >>"$programs/apt.log" 2>&1 && return 0
  note "apt-get install failed:"
  tail -n 5 "$programs/apt.log" >&2
  return 1
}

# Puts the programs of a Debian package on PATH without installing it, which would start a system service.
unpack() {
  command -v apt-get >/dev/null || return 1
  update_lists
  (cd "$programs" && timeout 120 apt-get download "$1" && dpkg -x "$1"_*.deb .) </dev/null >>"$programs/apt.log" 2>&1
}

install_engine() {
  if command -v dockerd && command -v iptables; then return 0; fi >/dev/null
  install docker.io iptables
}

# One transaction installs all that are missing.
set_up_debian_programs() {
  local packages=() package
  for package in "$@"; do
    [ "$(dpkg-query -W -f '${db:Status-Status}' "$package" 2>/dev/null)" = installed ] || packages+=("$package")
  done
  [ "${#packages[@]}" = 0 ] || install "${packages[@]}"
}

# One environment, because each one resolves the channel's index again.
set_up_conda_programs() {
  local action=create package is_complete=yes
  for package in "$@"; do compgen -G "$programs/conda/conda-meta/${package%=*}-[0-9]*" >/dev/null || is_complete=; done
  if [ -n "$is_complete" ]; then return 0; fi
  if [ -d "$programs/conda" ]; then action=install; fi
  note "installing $*"
  timeout 600 micromamba "$action" -y -p "$programs/conda" -c conda-forge "$@" </dev/null >"$programs/conda.log" 2>&1 && return 0
  tail -n 5 "$programs/conda.log" >&2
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

# Its packages and their dependencies would start services, which Debian's policy script forbids during the installation.
# Unpacking them is no alternative, because the daemons load plugins from fixed paths.
set_up_ceph() (
  policy=/usr/sbin/policy-rc.d
  if [ "$(id -u)" = 0 ] && [ ! -e "$policy" ]; then
    trap 'rm -f "$policy"' EXIT
    printf '#!/bin/sh\nexit 101\n' >"$policy" && chmod 755 "$policy" || exit 1
  fi
  set_up_debian_programs ceph-mon ceph-osd radosgw
)

# promtool checks the metrics and alerts.
set_up_promtool() {
  command -v promtool >/dev/null || unpack prometheus
}

# The reverse proxy with which the documented configuration is tested. Running it checks that its libraries are present.
set_up_nginx() {
  command -v nginx >/dev/null || unpack nginx || return 1
  nginx -v 2>/dev/null
}

set_up_nats() {
  command -v nats-server >/dev/null || unpack nats-server
}

# Debian's stable suite has no NATS with atomic batches. A private source list leaves the system's lists unchanged.
set_up_current_nats() (
  if nats-server-current --version >/dev/null 2>&1; then exit 0; fi
  update_lists
  note "installing nats-server from Debian's unstable suite"
  # shellcheck disable=SC2016 # apt-get expands the field.
  archive=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | sed -n 1p)
  directory=$programs/current-nats
  mkdir -p "$directory/lists/partial" "$programs/usr/bin" && cd "$directory" || exit 1
  echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $archive unstable main" >sources.list
  private=(-o "Dir::Etc::SourceList=$directory/sources.list" -o Dir::Etc::SourceParts=- -o "Dir::State::Lists=$directory/lists"
    -o "Dir::Cache=$directory" -o Acquire::Languages=none)
  if ! { timeout 120 apt-get "${private[@]}" update && timeout 120 apt-get "${private[@]}" download nats-server/unstable &&
    dpkg-deb -x nats-server_*.deb .; } </dev/null >apt.log 2>&1; then
    tail -n 5 apt.log >&2
    exit 1
  fi
  ln -sf "$directory/usr/sbin/nats-server" "$programs/usr/bin/nats-server-current" && nats-server-current --version >/dev/null
)

# It has its own environment, so that Erlang's dependencies cannot change the versions of the other programs. Only the
# three programs that start it go on PATH.
set_up_rabbitmq() {
  if [ -d "$programs/rabbitmq" ]; then return 0; fi
  note "installing rabbitmq-server"
  if ! timeout 600 micromamba create -y -p "$programs/rabbitmq" -c conda-forge rabbitmq-server </dev/null >"$programs/rabbitmq.log" 2>&1; then
    tail -n 5 "$programs/rabbitmq.log" >&2
    return 1
  fi
  mkdir -p "$programs/usr/bin" && ln -s "$programs"/rabbitmq/bin/{rabbitmq-server,erl,epmd} "$programs/usr/bin"
}

# Builds better-sqlite3 for the Node.js that runs the tests, because its package contains no binary. Optimizing it
# would take longer than all of its tests.
set_up_sqlite() {
  node --eval "new (require('better-sqlite3'))(':memory:')" 2>/dev/null && return 0
  note "building better-sqlite3"
  JOBS=2 CFLAGS=-O0 CXXFLAGS=-O0 npm explore better-sqlite3 -- npm run build-release </dev/null >>"$programs/build.log" 2>&1 && return 0
  tail -n 30 "$programs/build.log" >&2
  return 1
}

# The generators of clients from /openapi.json. They are not in package.json, because they need TypeScript 5.
set_up_generators() {
  if [ -d "$programs/generators" ]; then return 0; fi
  npm install --prefix "$programs/generators" --ignore-scripts --no-audit \
    openapi-typescript@7.13.0 openapi-fetch@0.17.0 typescript@5.9.3 quicktype@23.3.25 </dev/null >"$programs/generators.log" 2>&1
}

# The emulator of Azure's store. It is not in package.json, because it needs a newer Node.js and 450 packages.
set_up_azurite() {
  command -v azurite-blob >/dev/null && return 0
  npm install --prefix "$programs/azurite" --ignore-scripts --no-audit azurite@3.37.0 </dev/null >"$programs/azurite.log" 2>&1
}

# Starts dockerd detached from this script's streams, and waits until it responds.
start_engine() {
  setsid nohup dockerd </dev/null >"$programs/dockerd.log" 2>&1 &
  local engine_pid=$!
  for _ in $(seq 60); do
    if engine_responds; then echo "$engine_pid" >"$programs/engine.pid" && return 0; fi
    kill -0 "$engine_pid" 2>/dev/null || break
    sleep 0.5
  done
  kill "$engine_pid" 2>/dev/null || true
  wait "$engine_pid" 2>/dev/null || true
  note "dockerd does not respond:"
  tail -n 5 "$programs/dockerd.log" >&2
  return 1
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
  mkdir "$programs/bin"
  for name in iptables ip6tables; do ln -s "$(command -v "$name-legacy")" "$programs/bin/$name"; done
  PATH="$programs/bin:$PATH" start_engine
}

debian=(util-linux) conda=() steps=() sqlite=true rabbitmq=true
for prerequisite in "$@"; do
  case "$prerequisite" in
    OpenSSL | curl | jq | strace | hledger | Chromium | kcat) debian+=("${prerequisite,,}") ;;
    'GCC with glibc') debian+=(gcc libc6-dev) ;;
    protoc) debian+=(protobuf-compiler) ;;
    'protobuf for Python') debian+=(python3-protobuf) ;;
    Python) debian+=(python3) ;;
    Java) command -v javac >/dev/null || debian+=(default-jdk-headless) ;;
    Jackson) debian+=(libjackson2-databind-java) ;;
    # Maven builds the Java client offline, from Debian's repository.
    Maven) debian+=(maven libjackson2-databind-java junit5 libsurefire-java libmaven-{compiler,resources,jar}-plugin-java) ;;
    pgJDBC) debian+=(libpostgresql-jdbc-java) ;;
    lib/pq) debian+=(golang-github-lib-pq-dev) ;;
    'ext4 on a loop device') debian+=(e2fsprogs) ;;
    'xfs on a loop device') debian+=(xfsprogs) ;;

    actionlint | grpcurl | staticcheck | SeaweedFS) conda+=("${prerequisite,,}") ;;
    'a newer Node.js') conda+=(nodejs=26) ;;
    MinIO) conda+=(minio-server) ;;
    Go) conda+=(go-nocgo) ;;
    Helm) conda+=(kubernetes-helm) ;;
    # The Python client is tested on its oldest version.
    httpx) conda+=(python=3.10 httpx) ;;
    'Python tools') conda+=(python=3.10 httpx mypy ruff hatchling pip psycopg) ;;
    oauth2-proxy) conda+=(oauth2-proxy redis-server) ;;
    'a Kubernetes control plane') conda+=(etcd kubernetes-server kubernetes-client) ;;

    PgBouncer | promtool | nginx | Azurite | Ceph | NATS) steps+=("${prerequisite,,}") ;;
    'a current NATS') steps+=(current_nats) ;;
    RabbitMQ) rabbitmq=set_up_rabbitmq ;;
    PostgreSQL) steps+=(postgres) ;;
    openapi-typescript | quicktype) steps+=(generators) ;;
    'a container engine') steps+=(engine) ;;
    SQLite | 'SQLite with serialization') sqlite=set_up_sqlite ;;

    # These cannot be installed, or only the deployment tests need them.
    Linux | root | Bash | /dev/full | 'cgroup v1' | 'the release history' | 'the sample journal') ;;
    'Docker Compose' | 'a Kubernetes node' | 'PID namespaces' | 'mount namespaces') ;;
    *) note "unknown prerequisite $prerequisite: add it to .ci/setup.sh" && exit 1 ;;
  esac
done

# These run in the background, while the other steps wait for downloads.
"$sqlite" &
sqlite_pid=$!
{ set_up_conda_programs "${conda[@]}" && "$rabbitmq"; } &
conda_pid=$!
set_up_debian_programs "${debian[@]}" || missing "the programs from Debian"
for step in "${steps[@]}"; do "set_up_$step" || missing "$step"; done
wait "$conda_pid" || missing "the programs from conda-forge"
wait "$sqlite_pid" || missing "better-sqlite3"
