#!/bin/sh
# Runs the services that an operator's server has before Kubernetes is installed. A service that exits is restarted after
# a second, as with systemd, unless /run/lab/stopped/NAME exists.
set -u
. /etc/lab-node.env
mkdir -p /var/log/lab /run/sshd /run/lab/stopped
for disabled in /etc/lab/disabled/*; do
  [ ! -e "$disabled" ] || : >"/run/lab/stopped/$(basename "$disabled")"
done

waited=0
until ip link show eth0 >/dev/null 2>&1; do
  waited=$((waited + 1))
  [ "$waited" -lt 500 ] || exit 1
  sleep 0.02
done
ip link set lo up
ip addr add "$NODE_ADDRESS/$NODE_PREFIX" dev eth0
ip link set eth0 up
ip route add default via "$NODE_GATEWAY"

keep_running() {
  name=$1
  shift
  while :; do
    if [ -e "/run/lab/stopped/$name" ]; then
      sleep 0.2
      continue
    fi
    "$@" >>"/var/log/lab/$name.log" 2>&1 &
    echo $! >"/run/lab/$name.pid"
    wait $!
    sleep 1
  done
}

# `systemctl reboot` opens this FIFO, which ends the `read`. The machine then stays off until a test powers it on (see keepPowered).
mkfifo /run/lab/reboot
shut_down_when_asked() {
  read -r _ </run/lab/reboot
  systemctl stop docker containerd
  kill -TERM 1
}
shut_down_when_asked &

# A lab node has no kernel module files. So that modprobe succeeds as on a real server, all loaded modules are listed as built in.
list_built_in_modules() {
  modules=/lib/modules/$(uname -r)
  mkdir -p "$modules"
  : >"$modules/modules.order"
  for module in /sys/module/*; do echo "kernel/$(basename "$module").ko"; done >"$modules/modules.builtin"
  [ ! -d /proc/sys/net/bridge ] || echo kernel/br_netfilter.ko >>"$modules/modules.builtin"
  depmod
}

# What update-ca-certificates would do for the lab's CA, without its seconds of work on all the others.
if [ ! -L /etc/ssl/certs/cke-lab.pem ]; then
  ln -s /usr/local/share/ca-certificates/cke-lab.crt /etc/ssl/certs/cke-lab.pem
  cat /etc/ssl/certs/cke-lab.pem >>/etc/ssl/certs/ca-certificates.crt
fi

case $NODE_SETUP in
  prepared)
    # Docker sets the FORWARD policy to DROP if it has to turn forwarding on itself.
    echo 1 >/proc/sys/net/ipv4/ip_forward
    for setting in /proc/sys/net/ipv4/conf/*/rp_filter; do echo 0 >"$setting"; done
    [ -f /etc/ssh/ssh_host_ed25519_key ] || ssh-keygen -q -t ed25519 -N '' -C "$(hostname)" -f /etc/ssh/ssh_host_ed25519_key
    ;;
  as-installed)
    ssh-keygen -A >/dev/null
    chown -R cke: /home/cke
    chmod 700 /home/cke/.ssh
    [ -d "/lib/modules/$(uname -r)" ] || list_built_in_modules
    install -d -o systemd-resolve -g systemd-resolve /run/systemd/resolve
    keep_running systemd-resolved setpriv --reuid systemd-resolve --regid systemd-resolve --clear-groups \
      --inh-caps +net_bind_service,+net_raw --ambient-caps +net_bind_service,+net_raw /lib/systemd/systemd-resolved &
    ;;
esac

keep_running sshd /usr/sbin/sshd -D -e &
keep_running containerd /usr/bin/containerd &
until [ -S /run/containerd/containerd.sock ]; do sleep 0.05; done
keep_running dockerd /usr/sbin/dockerd --containerd=/run/containerd/containerd.sock &
wait
