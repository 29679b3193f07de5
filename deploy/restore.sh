#!/bin/sh
# Restores a manager from a backup, on a machine that has no manager: see docs/manager/manager-care.md, "Restore the manager".
# With --check, restores a temporary copy next to the running manager, and then deletes the copy. The running manager is not affected.
set -eu
umask 077

work=$(mktemp -d)
trap 'rm -r "$work"' EXIT
# Exit on a signal, so that the EXIT trap (the one above, or its later replacement) still cleans up.
trap 'exit 1' HUP INT TERM
: >"$work/log"

fail() {
  cat "$work/log" >&2
  echo "restore.sh: nothing was restored: $1" >&2
  exit 1
}

mode=restore
if [ "${1-}" = --check ]; then mode=check && shift; fi
[ $# = 1 ] || fail 'specify the backup file: deploy/restore.sh [--check] FILE'
backup=$(realpath "$1")
cd "$(dirname "$0")/.."
settings=.env
if [ $mode = check ]; then export COMPOSE_PROJECT_NAME=cke-check; fi
if [ $mode = check ] && [ ! -e .env ]; then
  # Without .env, this machine belongs to a three-machine installation (deploy/three).
  settings=deploy/three/.env
  CKE_UID=$(sed -n 's/^CKE_UID=//p' $settings)
  export CKE_UID POSTGRES_PASSWORD=unused
fi
project=$(docker compose config | sed -n 's/^name: //p')

# Lists the Compose project's volumes, except cke_snapshots. That volume may be left from an earlier manager and must be kept, because no
# backup contains the clusters' etcd snapshots. With --check, the temporary copy's snapshot volume has another name, so it is listed.
volumes() {
  docker volume ls --quiet --filter "label=com.docker.compose.project=$project" | grep -vx cke_snapshots || true
}
[ -z "$(volumes)" ] || [ $mode = check ] || fail 'this machine has a manager already. Restore on a new machine'

mkdir "$work/backup"
. deploy/backup-file.sh
decrypt $settings "$backup" "$work/backup" 2>"$work/log" ||
  fail "$backup is damaged, or was not encrypted with the BACKUP_PASSWORD in $settings"

# Removes the temporary containers. Unless the restore has completed, also removes the Compose project's containers and volumes.
clean() {
  docker rm --force "$project-restored-etcd" "$project-restored-vault" >/dev/null 2>&1 || true
  [ $mode = complete ] || { docker compose down --remove-orphans && docker volume rm $(volumes); } >/dev/null 2>&1 || true
}
trap 'clean; rm -r "$work"' EXIT
# An earlier check that was killed may have left its volumes behind.
[ $mode = restore ] || clean

compose() {
  docker compose "$@" </dev/null >"$work/log" 2>&1 || fail "docker compose $1 failed"
}

# Runs a program in a one-off container of a service, with the backup mounted at /backup: run_once PROGRAM SERVICE ARGUMENT...
run_once() {
  compose run --rm -T --no-deps --volume "$work/backup:/backup:ro" --entrypoint "$@"
}

# Starts a service in a temporary container, without publishing its ports, which a running manager may be using.
start_temporary() {
  compose run --detach --no-deps --name "$project-restored-$1" "$1"
}

# Runs a command in the temporary container of a service: exec_in SERVICE COMMAND...
exec_in() {
  service=$1 && shift
  docker exec "$project-restored-$service" "$@"
}

wait_until() {
  for _ in $(seq 60); do
    "$@" >"$work/log" 2>&1 && return
    sleep 1
  done
  fail "waited 60 s for: $*"
}

is_sealed() {
  code=0
  exec_in vault vault status || code=$?
  [ $code = 2 ]
}

# Only an unsealed Vault can restore a snapshot, so initialise Vault with a temporary key and root token. The restore invalidates
# both. From then on, the new Vault is unsealed with the unseal keys of the old Vault.
restore_vault='
  vault operator init -key-shares=1 -key-threshold=1 >/tmp/new
  vault operator unseal "$(sed -n "s/^Unseal Key 1: //p" /tmp/new)" >/dev/null
  VAULT_TOKEN=$(sed -n "s/^Initial Root Token: //p" /tmp/new)
  export VAULT_TOKEN
  cat >/tmp/vault.snapshot
  until vault token lookup >/dev/null; do sleep 1; done
  vault operator raft snapshot restore -force /tmp/vault.snapshot'

compose run --rm -T prepare
run_once sh prepare -euc 'cp -R /backup/credentials /out/ && chown -R "$CKE_UID" /out/credentials'
run_once etcdutl etcd snapshot restore /backup/etcd.snapshot --data-dir /var/lib/etcd
start_temporary etcd
start_temporary vault
wait_until is_sealed
docker exec --interactive "$project-restored-vault" sh -euc "$restore_vault" \
  <"$work/backup/vault.snapshot" >"$work/log" 2>&1 || fail 'Vault could not restore the snapshot'
wait_until is_sealed
# Restore the backup token, so that unattended backups keep working. Backups of earlier releases don't contain this token.
[ ! -e "$work/backup/backup-token" ] ||
  docker cp "$work/backup/backup-token" "$project-restored-vault:/vault/file/" >"$work/log" 2>&1 ||
  fail 'the backup token could not be copied'
# Until it restarts, Vault may still expect a single unseal key, as it did before the restore.
docker restart "$project-restored-vault" >/dev/null
wait_until is_sealed
wait_until exec_in etcd etcdctl endpoint health
clusters=$(exec_in etcd etcdctl get cke/ --prefix --keys-only | cut -d / -f 2 | sort -u | xargs)
echo "Backup of $(date -r "$work/backup/etcd.snapshot" '+%F %R'), clusters: $clusters"

if [ $mode = check ]; then
  [ -t 0 ] || exit 0
  echo 'Enter the unseal keys to check that they unseal the restored Vault, or press Ctrl-C.'
  until exec_in vault vault status >/dev/null; do
    code=0
    docker exec --interactive --tty "$project-restored-vault" vault operator unseal || code=$?
    # A wrong key gives exit code 2, and the loop prompts again. Ctrl-C gives exit code 1.
    [ $code != 1 ] || exit 1
  done
  echo 'The unseal keys are right.'
  exit
fi

docker rm --force "$project-restored-etcd" "$project-restored-vault" >/dev/null
compose up --detach
mode=complete
cat <<'TEXT'
The manager is running. Next steps:
  docker compose exec vault vault operator unseal    # with the keys of the old Vault
TEXT
echo "  alias cke-client='docker compose --file $PWD/docker-compose.yml run --rm client'"
# A three-machine installation logs in to Vault with certificates, so its backup has no AppRole credentials. `init` creates them.
for cluster in $clusters; do
  [ -e "$work/backup/credentials/$cluster/role-id" ] || echo "  cke-client init $cluster"
done
cat <<'TEXT'
  cke-client doctor
  cke-client plan cluster.yaml                       # for each cluster, with the file that was applied last
  cke-client apply cluster.yaml
TEXT
