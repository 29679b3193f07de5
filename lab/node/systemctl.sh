#!/bin/sh
# Lab nodes have no systemd. services.sh runs their services, and this script imitates the common systemctl commands for them.
set -u

usage() {
  echo "the lab's systemctl supports start, stop, restart, reload, enable [--now], disable [--now], is-active, is-enabled, daemon-reload and reboot, not: $*" >&2
  exit 1
}

process_name_of() {
  case ${1%.service} in
    ssh | sshd) echo sshd ;;
    docker) echo dockerd ;;
    containerd) echo containerd ;;
    systemd-resolved) echo systemd-resolved ;;
    *) echo "Unit ${1%.service}.service not found." >&2 && return 5 ;;
  esac
}

is_running() {
  pid=$(cat "/run/lab/$1.pid" 2>/dev/null) && [ ! -e "/run/lab/stopped/$1" ] && [ -d "/proc/$pid" ]
}

responds() {
  case $1 in
    dockerd) docker version ;;
    containerd) ctr version ;;
    *) is_running "$1" ;;
  esac >/dev/null 2>&1
}

stop() {
  : >"/run/lab/stopped/$1"
  pid=$(cat "/run/lab/$1.pid" 2>/dev/null) || return 0
  kill "$pid" 2>/dev/null
  while [ -d "/proc/$pid" ]; do sleep 0.1; done
}

# Returns once the service responds, as systemctl does for units of Type=notify.
start() {
  rm -f "/run/lab/stopped/$1"
  waited=0
  until is_running "$1" && responds "$1"; do
    waited=$((waited + 1))
    if [ "$waited" -gt 600 ]; then
      echo "Job for $1 failed; see /var/log/lab/$1.log" >&2
      return 1
    fi
    sleep 0.1
  done
}

now=no
quiet=no
verb=
units=
for argument in "$@"; do
  case $argument in
    --now) now=yes ;;
    --quiet | -q) quiet=yes ;;
    -*) usage "$argument" ;;
    *) if [ -z "$verb" ]; then verb=$argument; else units="$units $argument"; fi ;;
  esac
done

case $verb in
  daemon-reload) exit 0 ;;
  reboot) : <>/run/lab/reboot && exit 0 ;;
  start | stop | restart | reload | enable | disable | is-active | is-enabled) ;;
  *) usage "$verb" ;;
esac
[ "$verb" = is-active ] || [ "$verb" = is-enabled ] || [ "$(id -u)" = 0 ] || { echo "Access denied" >&2; exit 1; }

status=0
for unit in $units; do
  name=$(process_name_of "$unit") || exit 5
  disabled=/etc/lab/disabled/$name
  case $verb in
    start) start "$name" || status=1 ;;
    stop) stop "$name" ;;
    restart) stop "$name"; start "$name" || status=1 ;;
    reload) kill -HUP "$(cat "/run/lab/$name.pid")" || status=1 ;;
    enable) rm -f "$disabled"; [ "$now" = no ] || start "$name" || status=1 ;;
    disable) mkdir -p /etc/lab/disabled; : >"$disabled"; [ "$now" = no ] || stop "$name" ;;
    is-active) if is_running "$name"; then word=active; else word=inactive status=3; fi ;;
    is-enabled) if [ -e "$disabled" ]; then word=disabled status=1; else word=enabled; fi ;;
  esac
  [ "$quiet" = yes ] || [ -z "${word:-}" ] || echo "$word"
done
exit "$status"
