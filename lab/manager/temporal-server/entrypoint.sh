#!/bin/sh
# If Temporal listens on all addresses, it advertises the container's own address to its other services by default.
set -eu
own=$(hostname -i)
export BIND_ON_IP="${BIND_ON_IP:-$own}"
[ "$BIND_ON_IP" != 0.0.0.0 ] || export TEMPORAL_BROADCAST_ADDRESS="${TEMPORAL_BROADCAST_ADDRESS:-$own}"
exec temporal-server start
