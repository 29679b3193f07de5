#!/bin/sh
# If Temporal listens on 0.0.0.0, its services need a real address to reach one another. The default is the container's address.
set -eu
own=$(hostname -i)
export BIND_ON_IP="${BIND_ON_IP:-$own}"
[ "$BIND_ON_IP" != 0.0.0.0 ] || export TEMPORAL_BROADCAST_ADDRESS="${TEMPORAL_BROADCAST_ADDRESS:-$own}"
exec temporal-server start
