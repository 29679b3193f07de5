#!/bin/sh
# Creates the manager's own CA, and issues the certificates of its etcd, Vault, Temporal and clients. Each certificate goes into a
# directory that is mounted only where it is needed. The script runs at each `docker compose up`, and keeps certificates that are
# valid for at least 30 more days.
set -eu
umask 077

ca=/out/ca
lifetime_days=730
renew_before_seconds=2592000

make_authority() {
  [ -s "$ca/ca.crt" ] && return
  openssl ecparam -name prime256v1 -genkey -noout -out "$ca/ca.key"
  openssl req -x509 -new -sha256 -key "$ca/ca.key" -days 3650 -subj "/CN=cke manager" -out "$ca/ca.crt" \
    -addext basicConstraints=critical,CA:TRUE -addext keyUsage=critical,keyCertSign,cRLSign
}

# Creates an intermediate CA for the manager's own programs. Temporal trusts only this CA, and so rejects people's certificates,
# which the root CA signs.
make_programs_authority() {
  openssl verify -CAfile "$ca/ca.crt" "$ca/programs.crt" >/dev/null 2>&1 && return
  openssl ecparam -name prime256v1 -genkey -noout -out "$ca/programs.key"
  openssl req -x509 -new -sha256 -key "$ca/programs.key" -CA "$ca/ca.crt" -CAkey "$ca/ca.key" -days 3650 \
    -subj "/CN=cke manager's programs" -out "$ca/programs.crt" \
    -addext basicConstraints=critical,CA:TRUE,pathlen:0 -addext keyUsage=critical,keyCertSign,cRLSign
}

# can_keep_certificate FILE EXTENDED-KEY-USAGES COMMON-NAME
# Succeeds if the certificate is signed by the CA $authority, is valid for another 30 days, and has this common name and exactly
# these usages.
can_keep_certificate() {
  usages=$(echo "$2" | sed 's/serverAuth/TLS Web Server Authentication/; s/clientAuth/TLS Web Client Authentication/; s/,/, /')
  openssl x509 -checkend $renew_before_seconds -noout -in "$1" >/dev/null 2>&1 &&
    [ "$(openssl x509 -noout -subject -nameopt RFC2253 -in "$1")" = "subject=CN=$3" ] &&
    openssl verify -partial_chain -trusted "$ca/$authority.crt" "$1" >/dev/null 2>&1 &&
    openssl x509 -noout -ext extendedKeyUsage -in "$1" | grep -qx " *$usages"
}

# issue DIRECTORY NAME OWNER EXTENDED-KEY-USAGES SUBJECT-ALTERNATIVE-NAMES [COMMON-NAME]
# The CA $authority signs the certificate. OWNER is the UID that owns the private key. Only clients get clientAuth, so the server
# certificates of etcd and Vault can't be used to log in anywhere.
issue() {
  directory=$1 name=$2 owner=$3 purpose=$4 names=$5 common_name=${6:-$2}
  if ! can_keep_certificate "$directory/$name.crt" "$purpose" "$common_name"; then
    work=$(mktemp -d)
    openssl ecparam -name prime256v1 -genkey -noout -out "$work/$name.key"
    openssl req -new -sha256 -key "$work/$name.key" -subj "/CN=$common_name" -out "$work/request"
    printf '%s\n' 'basicConstraints=critical,CA:FALSE' 'keyUsage=critical,digitalSignature' \
      "extendedKeyUsage=$purpose" "subjectAltName=$names" > "$work/extensions"
    openssl x509 -req -sha256 -in "$work/request" -CA "$ca/$authority.crt" -CAkey "$ca/$authority.key" -CAcreateserial \
      -days $lifetime_days -extfile "$work/extensions" -out "$work/$name.crt"
    # Append the intermediate CA for servers and clients that know only the root CA.
    [ $authority = ca ] || cat "$ca/$authority.crt" >> "$work/$name.crt"
    cp "$work/$name.key" "$work/$name.crt" "$directory/"
    rm -r "$work"
  fi
  cp "$ca/ca.crt" "$directory/ca.crt"
  chmod 0755 "$directory"
  chmod 0644 "$directory/ca.crt" "$directory/$name.crt"
  chmod 0400 "$directory/$name.key"
  chown "$owner" "$directory/$name.key"
}

make_authority
make_programs_authority

authority=ca
issue /out/etcd server 0 serverAuth DNS:etcd,DNS:localhost,IP:127.0.0.1
# For etcdctl in etcd's container. A client's common name is its etcd user.
issue /out/etcd root 0 clientAuth DNS:manager
# 100 is the UID of the user vault in the official image.
issue /out/vault server 100 serverAuth DNS:vault,DNS:localhost,IP:127.0.0.1
# The server certificate of the gateway through which people's clients reach Temporal.
issue /out/manager gateway "$CKE_UID" serverAuth DNS:localhost,IP:127.0.0.1

authority=programs
# 1000 is the UID of the user temporal in the official images. Temporal's services are clients of one another, so they also need clientAuth.
issue /out/temporal temporal 1000 serverAuth,clientAuth DNS:temporal,DNS:localhost,IP:127.0.0.1
install -m 0644 "$ca/programs.crt" /out/temporal/
# cke-client on the manager logs in to etcd as root, because it must grant roles to people. The worker can't grant roles.
issue /out/manager client "$CKE_UID" clientAuth DNS:manager root
issue /out/worker client "$CKE_UID" clientAuth DNS:worker worker

for directory in /out/credentials /out/snapshots; do
  chown "$CKE_UID" "$directory"
  chmod 0700 "$directory"
done
echo "certificates are ready"
