#!/bin/sh
# Writes an encrypted backup of the manager to standard output: docs/manager-care.md, "Backups".
# Of three managers: backup.sh deploy/three
set -eu
umask 077
. "$(dirname "$0")/backup-file.sh"
cd "$(dirname "$0")/../${1-}"

work=$(mktemp -d)
trap 'rm -r "$work"' EXIT
trap 'exit 1' HUP INT TERM
: >"$work/log"

stop() {
  cat "$work/log" >&2
  echo "backup.sh: no backup was made: $1" >&2
  exit 1
}

# Shows what a command prints only when it fails: cron mails every line.
compose() {
  docker compose "$@" >"$work/log" 2>&1
}

# An operator's token, read from standard input, makes a token that can take snapshots and nothing else. It is kept beside Vault's data,
# which is all that it gives access to, and expires 32 days after its last use.
snapshot_vault='
  umask 077
  token=/vault/file/backup-token
  read -r VAULT_TOKEN
  export VAULT_TOKEN
  if [ -n "$VAULT_TOKEN" ]; then
    echo "path \"sys/storage/raft/snapshot\" { capabilities = [\"read\"] }" | vault policy write cke-backup -
    vault token create -orphan -policy=cke-backup -period=768h -field=token >$token
  fi
  VAULT_TOKEN=$(cat $token)
  vault token renew >/dev/null
  # Of three Vaults only the active one gives a snapshot.
  active=$(vault status | sed -n "s/^Active Node Address  *//p")
  VAULT_ADDR=${active:-$VAULT_ADDR} vault operator raft snapshot save /tmp/vault.snapshot'

# ask_vault TOKEN: the token is in no command line and in no container's environment.
ask_vault() {
  printf '%s\n' "$1" | compose exec -T vault sh -euc "$snapshot_vault"
}

# Has a person at a terminal type the token, which is not shown.
type_token() {
  bash -c 'read -rsp "Operator token for Vault (not shown): " token && echo >&2 && printf %s "$token"'
}

[ -n "$(password_in .env)" ] || stop 'set BACKUP_PASSWORD in .env'
operator=${VAULT_TOKEN-}
unset VAULT_TOKEN

# Vault comes last: its snapshot then has every key that the other files name.
mkdir "$work/backup"
compose exec -T etcd etcdctl snapshot save /tmp/etcd.snapshot || stop 'the management etcd gave no snapshot'
compose cp etcd:/tmp/etcd.snapshot "$work/backup/" || stop 'the snapshot could not be copied'
compose cp worker:/var/lib/cke/credentials "$work/backup/" || stop 'the credentials could not be copied'
compose exec -T vault vault status || stop 'Vault is sealed: docker compose exec vault vault operator unseal'
ask_vault "$operator" || { [ -t 0 ] && ask_vault "$(type_token)"; } ||
  stop 'Vault gave no snapshot. The first backup needs an operator token: run it in a terminal, which asks for it'
compose cp vault:/tmp/vault.snapshot "$work/backup/" || stop 'the snapshot could not be copied'
compose cp vault:/vault/file/backup-token "$work/backup/" || stop 'the token for backups could not be copied'

tar -czf "$work/tar" -C "$work/backup" .
encrypt .env "$work/tar"
