# PostgreSQL on three machines. The machine's name and addresses come from environment variables (see docker-compose.yml).
scope: cke
etcd3:
  hosts: ['manager-1:2379', 'manager-2:2379', 'manager-3:2379']
  protocol: https
  cacert: /tls/ca.crt
  cert: /tls/tls.crt
  key: /tls/tls.key
restapi:
  certfile: /tls/tls.crt
  keyfile: /tls/tls.key
  verify_client: required
ctl:
  cacert: /tls/ca.crt
  certfile: /tls/tls.crt
  keyfile: /tls/tls.key
# These settings apply only at the first start. To change them later, use patronictl edit-config.
bootstrap:
  dcs:
    # A commit is confirmed to Temporal only after two machines have stored it.
    synchronous_mode: true
    postgresql:
      use_pg_rewind: true
      parameters:
        # Temporal opens up to 120 connections from each machine.
        max_connections: 400
  initdb:
    - encoding: UTF8
    - locale: C.UTF-8
    - data-checksums
  post_init: psql --command 'CREATE ROLE temporal LOGIN CREATEDB' --dbname
postgresql:
  data_dir: /var/lib/postgresql/data/main
  use_unix_socket: true
  use_unix_socket_repl: true
  parameters:
    unix_socket_directories: /var/run/postgresql
    ssl: 'on'
    ssl_ca_file: /tls/ca.crt
    ssl_cert_file: /tls/tls.crt
    ssl_key_file: /tls/tls.key
  # Network clients log in with a certificate whose common name is their user name. There are no passwords.
  pg_hba:
    - local all all peer
    - local replication all peer
    - hostssl all all all cert
    - hostssl replication postgres all cert
  authentication:
    superuser: &postgres
      username: postgres
      sslmode: verify-full
      sslrootcert: /tls/ca.crt
      sslcert: /tls/tls.crt
      sslkey: /tls/tls.key
    replication: *postgres
