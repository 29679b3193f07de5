#!/bin/sh
# Runs on each of the manager's three machines, in a container that mounts all volumes with certificates and keys. Commands:
#   has-ca        prints whether this machine has the manager's CA: yes or no
#   make MACHINE  creates any missing CAs, and prints an archive with the CAs and new certificates for the machine's programs
#   install       reads such an archive, and installs each program's files in that program's volume
set -eu
umask 077

ca=/out/ca
key='-newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -noenc'

# make_authority DIRECTORY NAME [DIRECTORY-OF-ITS-SIGNER]: creates a CA, unless the directory already has one.
make_authority() {
  [ ! -s "$1/ca.key" ] || return 0
  mkdir -p "$1"
  openssl req -x509 $key -keyout "$1/ca.key" -out "$1/ca.crt" -days 3650 -subj "/CN=$2" \
    ${3:+-CA "$3/ca.crt" -CAkey "$3/ca.key"} \
    -addext basicConstraints=critical,CA:TRUE -addext keyUsage=critical,keyCertSign,cRLSign
}

# Prints the CAs with which Temporal verifies PostgreSQL. For Patroni, this is the manager's CA. For an external server, it is
# POSTGRES_CA from .env, or the public CAs if POSTGRES_CA is not set.
postgres_authorities() {
  if [ -z "$POSTGRES_HOST" ]; then
    cat "$ca/ca.crt"
  elif [ -n "$POSTGRES_CA" ]; then
    printf '%s\n' "$POSTGRES_CA"
  else
    cat /etc/ssl/certs/ca-certificates.crt
  fi
}

# authorities PROGRAM…: prints the CA certificate of each program.
authorities() {
  for each; do cat "$ca/$each/ca.crt"; done
}

# Each program has its own intermediate CA under the manager's CA, so that etcd, Patroni and Temporal can each accept only the
# programs that are their clients. PostgreSQL identifies its users by the common name. Only the `logins` service trusts the CA that signs
# people's certificates.
make() {
  make_authority "$ca" 'cke manager'
  make_authority "$ca/people" 'people of the cke manager'
  work=$(mktemp -d)
  for program in etcd vault postgres temporal manager; do
    make_authority "$ca/$program" "cke manager: $program" "$ca"
    mkdir "$work/$program"
    cp "$ca/ca.crt" "$work/$program/"
    openssl req -x509 $key -keyout "$work/$program/tls.key" -out "$work/$program/tls.crt" -days 730 \
      -CA "$ca/$program/ca.crt" -CAkey "$ca/$program/ca.key" -subj "/CN=$program" \
      -addext "subjectAltName=DNS:$1,DNS:manager,DNS:localhost,IP:127.0.0.1" -addext basicConstraints=critical,CA:FALSE \
      -addext keyUsage=critical,digitalSignature -addext extendedKeyUsage=serverAuth,clientAuth
    # Append the intermediate CA for peers that know only the manager's CA.
    authorities "$program" >> "$work/$program/tls.crt"
  done
  cp -R "$ca" "$work/ca"
  authorities etcd postgres manager > "$work/etcd/clients.crt"
  authorities temporal manager > "$work/temporal/clients.crt"
  authorities postgres manager > "$work/postgres/clients.crt"
  postgres_authorities > "$work/temporal/postgres-ca.crt"
  cp "$ca/people/ca.crt" "$work/manager/people.crt"
  # HAProxy needs the certificate and the key in one file.
  cat "$work/manager/tls.crt" "$work/manager/tls.key" > "$work/manager/tls.pem"
  tar -C "$work" -c .
}

install() {
  tar -C /out --no-same-owner -x
  chown -R 100 /out/vault
  chown -R 5432 /out/postgres
  chown -R 1000 /out/temporal
  chown -R "$CKE_UID" /out/manager /out/credentials /out/snapshots
  chmod 0700 /out/credentials /out/snapshots
}

case $1 in
  has-ca) if [ -s "$ca/ca.key" ]; then echo yes; else echo no; fi ;;
  make) make "$2" ;;
  install) install ;;
esac
