#!/bin/sh
# set-up.sh USER@ADDRESS USER@ADDRESS USER@ADDRESS: builds and starts the manager on three machines. Each machine must have this
# checkout at the same path. Run the script again after changing .env, after upgrading the checkouts, or to renew the certificates.
# To replace a lost machine, run it with the new address in place of the old address. See docs/manager/three-managers.md.
set -eu
[ $# = 3 ] || { echo 'set-up.sh USER@ADDRESS USER@ADDRESS USER@ADDRESS: see docs/manager/three-managers.md' >&2; exit 1; }
cd "$(dirname "$0")"
exec < /dev/null

# on MACHINE COMMAND…: runs a command on the machine, in the same directory as this script.
on() {
  machine=$1
  shift
  ssh "$machine" "cd '$PWD' && $*"
}

# retry MACHINE COMMAND…: retries a command on the machine, because the servers that the command needs may still be starting.
retry() {
  for _ in $(seq 40); do
    if output=$(on "$@" 2>&1); then return; fi
    sleep 3
  done
  printf '%s\nset-up.sh: failed 40 times on %s\n' "$output" "$*" >&2
  exit 1
}

vault_is_unsealed() {
  on "$1" docker compose exec -T vault vault status > /dev/null 2>&1
}

# wait_until_unsealed MACHINE WHY: waits until an operator has entered the unseal keys on the machine.
wait_until_unsealed() {
  vault_is_unsealed "$1" && return
  echo "$1: $2. Unseal Vault on that machine, in $PWD:"
  echo '  docker compose exec vault vault operator unseal'
  until vault_is_unsealed "$1"; do sleep 5; done
}

# The machines are numbered in the order of the arguments. Refuse an order that would rename an existing machine.
number=0
for each; do
  number=$((number + 1))
  name=$(on "$each" 'docker volume inspect cke-three_etcd > /dev/null 2>&1 && sed -n s/^MACHINE=//p .env' || true)
  [ "${name:-manager-$number}" = "manager-$number" ] ||
    { echo "set-up.sh: nothing was changed: $each is $name. List the addresses in the order manager-1, manager-2, manager-3" >&2; exit 1; }
done

first=$1
up='docker compose --progress quiet up --detach --quiet-pull'
run_once='docker compose --progress quiet run --rm --no-TTY'

# If etcd already runs, a replacement machine must join it. etcd reads the initial cluster state only if it has no data yet.
etcd_state=new
for each; do
  ! on "$each" docker compose exec -T etcd etcdctl member list > /dev/null 2>&1 || etcd_state=existing
done

# While one Vault restarts, the other two must be unsealed. So if any Vault is unsealed, wait until every running Vault is unsealed.
any_unsealed=
for each; do ! vault_is_unsealed "$each" || any_unsealed=yes; done
for each; do
  [ -z "$any_unsealed" ] || [ -z "$(on "$each" docker compose ps --quiet vault 2> /dev/null)" ] ||
    wait_until_unsealed "$each" 'its Vault is sealed, so the other Vault servers cannot restart safely'
done

# Copy the operator's settings from the local .env to all machines. BACKUP_PASSWORD is not copied, because only one machine takes backups.
settings=$(grep -svE '^(COMPOSE_PROFILES|ETCD_CLUSTER_STATE|MACHINE|ADDRESS|CKE_UID|BACKUP_PASSWORD)=' .env || true)
profiles=patroni
! printf '%s\n' "$settings" | grep -q '^POSTGRES_HOST=.' || profiles=
number=0
for each; do
  number=$((number + 1))
  has_data='docker volume inspect cke-three_etcd > /dev/null 2>&1'
  state=$(on "$each" "$has_data && grep -s ^ETCD_CLUSTER_STATE= .env" || echo "ETCD_CLUSTER_STATE=$etcd_state")
  backup_password=$(on "$each" 'grep -s ^BACKUP_PASSWORD= .env' || true)
  printf '%s\n' "$settings" "$backup_password" "COMPOSE_PROFILES=$profiles" "$state" "MACHINE=manager-$number" "ADDRESS=${each#*@}" |
    on "$each" 'umask 077 && { cat && echo "CKE_UID=$(id -u)"; } > .env.new && mv .env.new .env'
  # Overwrite `hosts` in place, so that running containers see a new address immediately.
  printf '%s\n' '127.0.0.1 localhost' '::1 localhost' "${1#*@} manager-1" "${2#*@} manager-2" "${3#*@} manager-3" |
    on "$each" 'cat > hosts && chmod a+r hosts'
done

echo 'Building the images'
on "$first" docker compose build --quiet
images=$(on "$first" docker compose config --images | grep '^cke-' | sort -u | xargs)
list_image_ids="docker image inspect --format '{{.Id}}' $images 2>/dev/null"
for each; do
  [ "$(on "$each" "$list_image_ids")" = "$(on "$first" "$list_image_ids")" ] ||
    on "$first" docker save "$images" | on "$each" docker load --quiet
done

# Find the machine that holds the CA. If no machine has a CA yet, use the first machine.
ca_machine=$first
for each; do
  [ "$(on "$each" "$run_once certificates has-ca")" = no ] || ca_machine=$each
done

# Install the certificates on all machines before any server restarts, because an upgraded server may reject older certificates.
number=0
for each; do
  number=$((number + 1))
  on "$ca_machine" "$run_once certificates make manager-$number" | on "$each" "$run_once certificates install"
  # PostgreSQL and Vault reload their certificates on SIGHUP, and HAProxy (`proxy`) needs a restart. The other programs pick up new
  # certificates automatically.
  on "$each" 'for program in $(docker compose ps --services | grep -xE "postgres|vault"); do
    docker compose exec -T $program sh -c "kill -HUP 1"
  done'
  on "$each" "$up --force-recreate proxy"
done

# Start the data stores (etcd, PostgreSQL, Vault) before the other services, one machine at a time.
number=0
for each; do
  number=$((number + 1))
  echo "manager-$number: $each"
  vault_was=sealed
  ! vault_is_unsealed "$each" || vault_was=unsealed
  running_etcd=$(on "$each" docker compose ps --quiet etcd)
  on "$each" "$up \$(docker compose config --services | grep -vE '^(proxy|temporal|logins|worker)')"
  [ $vault_was = sealed ] || wait_until_unsealed "$each" 'its Vault has restarted, and must be unsealed before the next machine is updated'
  # Wait for this machine's etcd and PostgreSQL: the next machine may restart its servers only while the other two machines are serving.
  if [ -n "$running_etcd" ]; then
    retry "$each" docker compose exec -T etcd etcdctl endpoint health
    [ -z "$profiles" ] || retry "$each" "docker compose exec -T postgres patronictl list | grep 'Sync Standby'"
  fi
done

# Migrate Temporal's database schema before a new release of Temporal starts.
echo 'Temporal'
retry "$first" "$run_once temporal-schema"
for each; do
  on "$each" "$up temporal"
  retry "$each" docker compose exec -T temporal nc -z "${each#*@}" 7233
done
retry "$first" "$run_once temporal-namespace"

# Stop all Temporal workers before starting any, so that workers of two releases never run at the same time.
echo 'Workers'
stopping=
for each; do
  on "$each" docker compose --progress quiet stop temporal-ui logins worker &
  stopping="$stopping $!"
done
# `wait` without a process id would hide a failure.
for pid in $stopping; do wait "$pid"; done
for each; do on "$each" "$up"; done
