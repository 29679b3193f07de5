#!/bin/sh
# Writes an encrypted backup of the manager to standard output: see docs/manager/manager-care.md, "Backups".
# For a manager on three machines, run: backup.sh deploy/three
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

# Captures the command's output, which is shown only on failure, because cron mails any output.
compose() {
  docker compose "$@" >"$work/log" 2>&1
}

# Runs in Vault's container and takes a snapshot. If standard input has an operator's token, this script first uses that token to create
# a backup token, which can only take snapshots. The backup token is stored next to Vault's data. That is safe: whoever can read the backup
# token can already read all data that a snapshot holds. The backup token expires 32 days after its last use.
vault_snapshot_script='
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
  # With three Vault servers, only the active server can take a snapshot.
  active=$(vault status | sed -n "s/^Active Node Address  *//p")
  VAULT_ADDR=${active:-$VAULT_ADDR} vault operator raft snapshot save /tmp/vault.snapshot'

# take_vault_snapshot TOKEN: passes the token on standard input, so that it never appears in a command line or a container's environment.
take_vault_snapshot() {
  printf '%s\n' "$1" | compose exec -T vault sh -euc "$vault_snapshot_script"
}

# Prompts for the token on the terminal, without echoing it.
prompt_for_token() {
  bash -c 'read -rsp "Operator token for Vault (not shown): " token && echo >&2 && printf %s "$token"'
}

[ -n "$(password_in .env)" ] || stop 'set BACKUP_PASSWORD in .env'
operator_token=${VAULT_TOKEN-}
unset VAULT_TOKEN

# Back up Vault last, so that its snapshot contains every key that the other files refer to.
mkdir "$work/backup"
compose exec -T etcd etcdctl snapshot save /tmp/etcd.snapshot || stop 'the snapshot of the management etcd failed'
compose cp etcd:/tmp/etcd.snapshot "$work/backup/" || stop 'the etcd snapshot could not be copied'
compose cp worker:/var/lib/cke/credentials "$work/backup/" || stop 'the credentials could not be copied'
compose exec -T vault vault status || stop 'Vault is sealed: docker compose exec vault vault operator unseal'
take_vault_snapshot "$operator_token" || { [ -t 0 ] && take_vault_snapshot "$(prompt_for_token)"; } ||
  stop 'the Vault snapshot failed. The first backup needs an operator token: run backup.sh in a terminal, and it prompts for the token'
compose cp vault:/tmp/vault.snapshot "$work/backup/" || stop 'the Vault snapshot could not be copied'
compose cp vault:/vault/file/backup-token "$work/backup/" || stop 'the backup token could not be copied'

tar -czf "$work/tar" -C "$work/backup" .
encrypt .env "$work/tar"
