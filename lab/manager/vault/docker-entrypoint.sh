#!/bin/sh
# `server …` runs `vault server` with the configuration in /vault/config. Vault runs as the user vault.
set -eu
[ "$1" != server ] || { shift && set -- vault server -config=/vault/config "$@"; }
if [ "$1" != vault ] || [ "$(id -u)" != 0 ]; then exec "$@"; fi
chown vault:vault /vault/config /vault/file /vault/logs 2>/dev/null || true
exec setpriv --reuid=vault --regid=vault --clear-groups "$@"
