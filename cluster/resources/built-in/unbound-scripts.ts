import { unboundPaths as paths } from './unbound-conf.ts';

/** Name of the environment variable with the address of the pod's node. */
export const nodeAddressVariable = 'NODE_ADDRESS';

/**
 * Starts Unbound on the address of its node only, so that it can run alongside other resolvers, such as the distribution's on 127.0.0.53.
 * Without declared upstreams Unbound queries the node's own DNS servers, except this cache itself. If no server is left, it queries the
 * root servers.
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
 * Makes Unbound load a changed ConfigMap without a restart of the pod; Unbound keeps its cache if its version supports that. A
 * configuration with which Unbound would not start is not loaded.
 */
export const reloadUnbound = `control() { unbound-control -q -c ${paths.running} "$@"; }
while sleep 2; do
  [ -e ${paths.running} ] && [ "$(cat ${paths.wanted})" = "$(cat ${paths.running})" ] && continue
  unbound-checkconf ${paths.wanted} >/dev/null || continue
  cat ${paths.wanted} >${paths.running}
  if control reload_keep_cache || control reload; then echo 'took up the new configuration'; else rm -f ${paths.running}; fi
done
`;
