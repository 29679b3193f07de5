import { unboundPaths as paths } from './unbound-conf.ts';

/** Name of the environment variable with the address of the pod's node. */
export const nodeAddressVariable = 'NODE_ADDRESS';

/**
 * Shell script that starts Unbound. Unbound listens only on the node's address, so it can run alongside other resolvers, such as
 * systemd-resolved on 127.0.0.53. If no upstreams are declared, Unbound forwards to the name servers in the node's resolv.conf, skipping
 * loopback addresses and its own address. If that leaves no server, Unbound queries the root servers.
 */
export const startUnbound = `own=$${nodeAddressVariable}
printf 'server:\\n  interface: %s\\n  access-control: %s allow\\n' "$own" "$own" >${paths.own}
upstreams=
while read -r key address rest; do
  [ "$key" = nameserver ] || continue
  case $address in 127.*|::1|"$own") ;; *) upstreams="$upstreams  forward-addr: $address
" ;; esac
done </etc/resolv.conf
: >${paths.nodeUpstreams}
[ -z "$upstreams" ] || printf 'forward-zone:\\n  name: "."\\n%s' "$upstreams" >${paths.nodeUpstreams}
cat ${paths.wanted} >${paths.running}
exec unbound -d -p -c ${paths.running}
`;

/**
 * Shell script that reloads Unbound when the ConfigMap changes, without restarting the pod. Unbound keeps its cache if its version
 * supports `reload_keep_cache`. The script ignores a configuration that fails `unbound-checkconf`.
 */
export const reloadUnbound = `control() { unbound-control -q -c ${paths.running} "$@"; }
while sleep 2; do
  [ -e ${paths.running} ] && [ "$(cat ${paths.wanted})" = "$(cat ${paths.running})" ] && continue
  unbound-checkconf ${paths.wanted} >/dev/null || continue
  cat ${paths.wanted} >${paths.running}
  if control reload_keep_cache || control reload; then echo 'took up the new configuration'; else rm -f ${paths.running}; fi
done
`;
