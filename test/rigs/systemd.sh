#!/usr/bin/env bash
# Four Debian machines under a real systemd, on a network without a route out: n1, n2, n3 and ops (also named db).
# Each has Node.js and npm under /usr/local, and the user `sre` with sudo. /share is common to all of them.
#   systemd.sh up [PACKAGE.tgz...]      start them. The packages are put in /share, and their dependencies in npm's cache.
#                                       For `run`, each is also installed under RIG_DIR/PACKAGE
#   systemd.sh ssh HOST COMMAND         run a shell command as `sre`
#   systemd.sh run COMMAND...           run a program of this machine on their network, at 10.95.0.1
#   systemd.sh off HOST | on HOST       cut the power, or boot again
#   systemd.sh down                     stop them, and delete their state
# Debian: systemd-container debootstrap iproute2. The Node.js on PATH is the one that is installed.
# Variables: RIG_DIR (the state), RIG_BASE (the result of debootstrap, which `down` keeps for the next start).
source "$(dirname "$0")/common.sh"
export RIG_BASE=${RIG_BASE:-$RIG_DIR-base}
# Nothing here writes to /opt, which may hold RIG_BASE or the programs for `run`.
private_folders='/var/lib /var/log'
declare -A address=([n1]=10.95.0.11 [n2]=10.95.0.12 [n3]=10.95.0.13 [ops]=10.95.0.14)

# A program that `run` started is already on the network, and can use the other commands too.
inside() { if [ -n "${RIG_INSIDE:-}" ]; then "$@"; else sandbox_run site bash "$self" _call "$@"; fi; }

build_base() {
  [ ! -e "$RIG_BASE/.complete" ] || return 0
  unshare --mount debootstrap --variant=minbase --include=systemd,systemd-sysv,dbus,sudo,procps,openssl,libatomic1 \
    bookworm "$RIG_BASE" http://deb.debian.org/debian >"$RIG_DIR/debootstrap.log" 2>&1 || fail "see $RIG_DIR/debootstrap.log"
  copy_node "$RIG_BASE"
  mkdir -p "$RIG_BASE/usr/local/"{lib/node_modules,etc}
  cp -a "$(dirname "$(realpath "$(command -v npm)")")/.." "$RIG_BASE/usr/local/lib/node_modules/npm"
  ln -s ../lib/node_modules/npm/bin/npm-cli.js "$RIG_BASE/usr/local/bin/npm"
  printf '%s\n' offline=true cache=/share/npm audit=false update-notifier=false logs-max=0 "registry=$(npm config get registry)" >"$RIG_BASE/usr/local/etc/npmrc"
  chroot "$RIG_BASE" useradd --create-home --shell /bin/bash sre
  echo 'sre ALL=(ALL) NOPASSWD: ALL' >"$RIG_BASE/etc/sudoers.d/sre"
  : >"$RIG_BASE/etc/machine-id"
  : >"$RIG_BASE/etc/resolv.conf"
  rm -f "$RIG_BASE/etc/hostname" "$RIG_BASE/etc/systemd/system/timers.target.wants/"*
  { echo 127.0.0.1 localhost; for host in "${!address[@]}"; do echo "${address[$host]} $host"; done; echo "${address[ops]} db"; } >"$RIG_BASE/etc/hosts"
  touch "$RIG_BASE/.complete"
}

start_site() {
  claim_cpu
  ip link add lan address 02:00:00:00:00:01 type bridge
  ip address add 10.95.0.1/24 dev lan
  ip link set lan up
  mount --bind "$RIG_BASE/etc/hosts" /etc/hosts
  for host in "${!address[@]}"; do power_on "$host"; done
}

power_on() {
  sandbox_start "$1"
  ip link add "$1" type veth peer name eth0 address "02:00:00:00:01:${address[$1]##*.}" netns "$(sandbox_pid "$1")"
  ip link set "$1" master lan up
  sandbox_run "$1" bash "$self" _call boot "$1"
}

# The cable goes first, so that no peer sees its connections close.
power_off() { ip link delete "$1"; sandbox_stop "$1"; }

boot() {
  cd "$RIG_DIR/$1"
  ip address add "${address[$1]}/24" dev eth0
  ip link set eth0 up
  mkdir -p disk work root
  mount -t overlay overlay -o "lowerdir=$RIG_BASE,upperdir=$PWD/disk,workdir=$PWD/work" root
  serve "$1" systemd-nspawn --boot --directory=root --machine="$1" --register=no --keep-unit --link-journal=no \
    --resolv-conf=off --timezone=off --console=read-only --bind="$RIG_DIR/share:/share"
  await "the boot of $1" login 'systemctl is-active multi-user.target'
}

login() {
  local init
  init=$(pgrep --oldest --exact systemd) || return 1
  nsenter --target "$init" --all setpriv --reuid=1000 --regid=1000 --init-groups --reset-env bash -lc "cd; $1"
}

case ${1:-} in
  up)
    need node npm debootstrap systemd-nspawn
    rig_create
    build_base
    mkdir -m 1777 "$RIG_DIR/share"
    for package in "${@:2}"; do
      cp "$package" "$RIG_DIR/share/"
      npm install --global --prefix "$RIG_DIR/$(basename "$package" .tgz)" --cache "$RIG_DIR/share/npm" --ignore-scripts "$(realpath "$package")" >>"$RIG_DIR/npm.log" 2>&1
    done
    sandbox_start site
    inside start_site
    echo "ready after $SECONDS s" ;;
  ssh) inside sandbox_run "$2" bash "$self" _call login "${*:3}" ;;
  on | off) inside "power_$1" "$2" ;;
  run) sandbox_run site env RIG_INSIDE=1 "${@:2}" ;;
  down) rig_remove site ;;
  _call) "${@:2}" ;;
  *) usage ;;
esac
