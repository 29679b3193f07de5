# The manager on three machines. This file is the same on every machine; set-up.sh writes the machine's name and address to .env. To
# start the manager, see docs/manager/three-managers.md.
#
# The services use the host network. Ports that other machines can reach require a client certificate from the manager's CA, except
# the optional port in vault-for-nodes.hcl. All other ports listen on the loopback address.
name: cke-three

x-common: &common
  restart: unless-stopped
  network_mode: host
  # The addresses of manager-1 to manager-3.
  configs: &machines
    - { source: hosts, target: /etc/hosts }
  logging:
    driver: json-file
    options: { max-size: 10m, max-file: '3' }
  # Core dumps are disabled because every service holds keys in memory.
  ulimits: &no-core-dumps { core: 0 }

x-hardened: &hardened
  ulimits: *no-core-dumps
  read_only: true
  cap_drop: [ALL]
  security_opt: ['no-new-privileges:true']

# The PostgreSQL server that Temporal uses: either Patroni's primary, or an external server set in .env.
x-postgres:
  host: &postgres-host ${POSTGRES_HOST:-127.0.0.1}
  port: &postgres-port ${POSTGRES_PORT:-5432}
  user: &postgres-user ${POSTGRES_USER:-temporal}
  password: &postgres-password ${POSTGRES_PASSWORD:-}
  # The client certificate is sent only if COMPOSE_PROFILES is set (to patroni). An external server with another CA would reject it.
  certificate: &postgres-certificate ${COMPOSE_PROFILES:+/tls/tls.crt}
  key: &postgres-key ${COMPOSE_PROFILES:+/tls/tls.key}

# One-off jobs that set-up.sh runs.
x-once: &once
  profiles: [tools]
  network_mode: host
  image: temporalio/admin-tools:1.32.2
  user: '1000:1000'
  ulimits: *no-core-dumps

services:
  # The management etcd stores the declarations, records and history of all clusters. It also records which PostgreSQL server is the
  # primary.
  etcd:
    <<: *common
    image: quay.io/coreos/etcd:v3.7.4
    command:
      - /usr/local/bin/etcd
      - --name=${MACHINE:?run set-up.sh first}
      - --data-dir=/var/lib/etcd
      - --listen-client-urls=https://${ADDRESS}:2379,https://127.0.0.1:2379
      - --advertise-client-urls=https://${MACHINE}:2379
      - --listen-peer-urls=https://${ADDRESS}:2380
      - --initial-advertise-peer-urls=https://${MACHINE}:2380
      - --initial-cluster=manager-1=https://manager-1:2380,manager-2=https://manager-2:2380,manager-3=https://manager-3:2380
      # etcd reads this flag only if it has no data yet. The value is "existing" on a machine that replaces a lost machine.
      - --initial-cluster-state=${ETCD_CLUSTER_STATE:-new}
      - --client-cert-auth
      # Accepts the certificates of the worker, Patroni and etcdctl.
      - --trusted-ca-file=/tls/clients.crt
      - --cert-file=/tls/tls.crt
      - --key-file=/tls/tls.key
      - --peer-client-cert-auth
      - --peer-trusted-ca-file=/tls/clients.crt
      - --peer-cert-file=/tls/tls.crt
      - --peer-key-file=/tls/tls.key
      - --auto-compaction-mode=periodic
      - --auto-compaction-retention=1h
      - --quota-backend-bytes=2147483648
    environment:
      ETCDCTL_ENDPOINTS: https://127.0.0.1:2379
      ETCDCTL_CACERT: /tls/ca.crt
      ETCDCTL_CERT: /tls/tls.crt
      ETCDCTL_KEY: /tls/tls.key
    volumes:
      - etcd-tls:/tls:ro
      - etcd:/var/lib/etcd

  # Vault starts sealed, and an operator must unseal it. See docs/manager/three-managers.md, "Open Vault".
  vault:
    <<: *common
    image: hashicorp/vault:1.21.4
    command: server -config=/vault/for-people.hcl ${VAULT_FOR_NODES:+-config=/vault/for-nodes.hcl}
    # The container's log includes Vault's audit log, which records who used which key.
    logging:
      driver: json-file
      options: { max-size: 50m, max-file: '10', compress: 'true' }
    environment:
      VAULT_RAFT_NODE_ID: ${MACHINE}
      VAULT_API_ADDR: https://${MACHINE}:8200
      VAULT_CLUSTER_ADDR: https://${MACHINE}:8201
      VAULT_ADDR: https://127.0.0.1:8200
      VAULT_CACERT: /tls/ca.crt
      VAULT_CLIENT_CERT: /tls/tls.crt
      VAULT_CLIENT_KEY: /tls/tls.key
      # Memory locking is off (see vault.hcl), so Vault does not need the IPC_LOCK capability.
      SKIP_SETCAP: 'true'
    volumes:
      - ./vault.hcl:/vault/config/vault.hcl:ro
      - ./vault-for-people.hcl:/vault/for-people.hcl:ro
      - ./vault-for-nodes.hcl:/vault/for-nodes.hcl:ro
      - vault-tls:/tls:ro
      - vault:/vault/file

  # PostgreSQL, started by Patroni: one primary, two standbys.
  postgres:
    <<: *common
    profiles: [patroni]
    image: cke-postgres:0.2.0
    build: postgres
    init: true
    # Gives the primary time to hand over to a standby before it exits.
    stop_grace_period: 1m
    environment:
      PATRONI_NAME: ${MACHINE}
      PATRONI_RESTAPI_LISTEN: ${ADDRESS}:8008
      PATRONI_RESTAPI_CONNECT_ADDRESS: ${MACHINE}:8008
      # Only HAProxy and patronictl need this API. Its clients can change PostgreSQL's settings, some of which are shell commands.
      PATRONI_RESTAPI_CAFILE: /tls/clients.crt
      PATRONI_POSTGRESQL_LISTEN: ${ADDRESS}:5432
      PATRONI_POSTGRESQL_CONNECT_ADDRESS: ${MACHINE}:5432
    volumes:
      - ./patroni.yml:/etc/patroni.yml:ro
      - postgres-tls:/tls:ro
      - postgres:/var/lib/postgresql/data

  # Routes this machine's programs to the PostgreSQL primary (port 5432) and to a running Temporal server (port 7233).
  proxy:
    <<: *common
    image: haproxy:3.0.25
    user: '${CKE_UID}:${CKE_UID}'
    volumes:
      - ./haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg:ro
      - manager-tls:/tls:ro

  # Creates and upgrades Temporal's tables, then exits.
  temporal-schema:
    <<: *once
    entrypoint: ['/bin/sh', '/temporal-schema.sh']
    environment:
      SQL_PLUGIN: postgres12
      SQL_HOST: *postgres-host
      SQL_PORT: *postgres-port
      SQL_USER: *postgres-user
      SQL_PASSWORD: *postgres-password
      SQL_TLS: 'true'
      SQL_TLS_CA_FILE: /tls/postgres-ca.crt
      SQL_TLS_CERT_FILE: *postgres-certificate
      SQL_TLS_KEY_FILE: *postgres-key
    volumes:
      - ../temporal-schema.sh:/temporal-schema.sh:ro
      - temporal-tls:/tls:ro

  temporal:
    <<: *common
    image: temporalio/server:1.32.2
    user: '1000:1000'
    environment:
      DB: postgres12
      POSTGRES_SEEDS: *postgres-host
      DB_PORT: *postgres-port
      POSTGRES_USER: *postgres-user
      POSTGRES_PWD: *postgres-password
      SQL_TLS_ENABLED: 'true'
      SQL_HOST_VERIFICATION: 'true'
      SQL_CA: /tls/postgres-ca.crt
      SQL_CERT: *postgres-certificate
      SQL_CERT_KEY: *postgres-key
      BIND_ON_IP: ${ADDRESS}
      TEMPORAL_TLS_REQUIRE_CLIENT_AUTH: 'true'
      # Temporal gives every client full access, so it accepts only the certificates of the worker and of its own services.
      TEMPORAL_TLS_SERVER_CA_CERT: /tls/clients.crt
      TEMPORAL_TLS_SERVER_CERT: /tls/tls.crt
      TEMPORAL_TLS_SERVER_KEY: /tls/tls.key
      TEMPORAL_TLS_INTERNODE_SERVER_NAME: manager
      TEMPORAL_TLS_CLIENT1_CA_CERT: /tls/clients.crt
      TEMPORAL_TLS_FRONTEND_CERT: /tls/tls.crt
      TEMPORAL_TLS_FRONTEND_KEY: /tls/tls.key
      TEMPORAL_TLS_FRONTEND_SERVER_NAME: manager
      TEMPORAL_TLS_REFRESH_INTERVAL: 1h
      # This number cannot be changed once the database has data. When a machine fails, the other machines take over its shards one by one.
      NUM_HISTORY_SHARDS: '64'
      DYNAMIC_CONFIG_FILE_PATH: /etc/temporal/config/dynamicconfig/cke.yaml
    volumes:
      - ./temporal-dynamic-config.yaml:/etc/temporal/config/dynamicconfig/cke.yaml:ro
      - temporal-tls:/tls:ro

  # Creates the namespace and the search attributes, then exits.
  temporal-namespace:
    <<: *once
    entrypoint: ['/bin/sh', '/temporal-namespace.sh']
    environment:
      TEMPORAL_ADDRESS: 127.0.0.1:7233
      TEMPORAL_TLS_SERVER_CA_CERT_PATH: /tls/ca.crt
      TEMPORAL_TLS_CLIENT_CERT_PATH: /tls/tls.crt
      TEMPORAL_TLS_CLIENT_KEY_PATH: /tls/tls.key
    volumes:
      - ../temporal-namespace.sh:/temporal-namespace.sh:ro
      - temporal-tls:/tls:ro

  # The Web UI can't be configured to listen only on the loopback address. It therefore uses a bridge network and publishes its port
  # on loopback.
  temporal-ui:
    <<: *common
    network_mode: bridge
    image: temporalio/ui:2.58.1
    # Runs as root, because the TLS key belongs to another user.
    user: '0:0'
    environment:
      TEMPORAL_ADDRESS: ${MACHINE}:7233
      TEMPORAL_TLS_CA: /tls/ca.crt
      TEMPORAL_TLS_CERT: /tls/tls.crt
      TEMPORAL_TLS_KEY: /tls/tls.key
      TEMPORAL_TLS_ENABLE_HOST_VERIFICATION: 'true'
      # The Web UI has no login, so it is read-only by default.
      TEMPORAL_DISABLE_WRITE_ACTIONS: ${TEMPORAL_DISABLE_WRITE_ACTIONS:-true}
      TEMPORAL_DEFAULT_NAMESPACE: cke
      # This is the worker's endpoint, and the browser calls it directly. The worker decrypts the Web UI's payloads for browsers
      # that have the worker's login cookie.
      TEMPORAL_CODEC_ENDPOINT: http://127.0.0.1:9465
      TEMPORAL_CODEC_INCLUDE_CREDENTIALS: 'true'
      # This text is inserted into a YAML file, so it must not contain colons or quotes.
      TEMPORAL_CODEC_DEFAULT_ERROR_MESSAGE: To read what is encrypted here, open the link that this command prints — cke-client web-ui
      TEMPORAL_CODEC_DEFAULT_ERROR_LINK: http://127.0.0.1:9465
    volumes:
      - temporal-tls:/tls:ro
    ports:
      - '127.0.0.1:8080:8080'

  # Gateways to Temporal and the management etcd. They forward only the requests that a person's role allows: see
  # docs/manager/three-managers.md, "People".
  logins:
    <<: [*common, *hardened]
    image: cke-temporal:0.2.0
    user: '${CKE_UID}:${CKE_UID}'
    init: true
    command: [node, worker/gateways.ts]
    healthcheck: { disable: true }
    volumes:
      - ./cke.yaml:/etc/cke/cke.yaml:ro
      - manager-tls:/tls:ro

  worker:
    <<: [*common, *hardened]
    image: cke-temporal:0.2.0
    build: { context: ../.., args: { CKE_UID: '${CKE_UID}' } }
    user: '${CKE_UID}:${CKE_UID}'
    init: true
    # Activities get 20 s to finish. They are then cancelled, and another worker retries them.
    stop_grace_period: 45s
    tmpfs: [/tmp]
    environment:
      CKE_LOG_LEVEL: ${CKE_LOG_LEVEL:-}
    volumes:
      - ./cke.yaml:/etc/cke/cke.yaml:ro
      - manager-tls:/tls:ro
      # Holds a copy of the keys that encrypt Temporal's data.
      - credentials:/var/lib/cke/credentials
      # Snapshots of the clusters' etcd, taken before each membership change and on the etcd_backup schedule.
      - snapshots:/var/lib/cke/snapshots

  # Runs cke-client in your current directory, for example: docker compose run --rm client status
  client:
    <<: *hardened
    network_mode: host
    configs: *machines
    image: cke-temporal:0.2.0
    profiles: [tools]
    user: '${CKE_UID}:${CKE_UID}'
    entrypoint: [cke-client]
    command: [--help]
    working_dir: /work
    healthcheck: { disable: true }
    tmpfs: [/tmp]
    environment:
      # Docker keeps this token on disk for as long as the container exists. Instead, let cke-client prompt for the token, or use
      # --vault-token-stdin.
      VAULT_TOKEN: ${VAULT_TOKEN:-}
      CKE_OPERATOR: ${CKE_OPERATOR:-}
      CKE_CLUSTER: ${CKE_CLUSTER:-}
    volumes:
      - ./cke.yaml:/etc/cke/cke.yaml:ro
      - manager-tls:/tls:ro
      - credentials:/var/lib/cke/credentials
      - ${PWD:-.}:/work

  # Prints a login file for cke-client on another machine:
  # docker compose run --rm -T login-file NAME --ssh USER@THIS-MACHINE
  login-file:
    <<: *hardened
    network_mode: host
    configs: *machines
    image: cke-temporal:0.2.0
    profiles: [tools]
    # This service reads the CA's key, which root owns.
    user: '0:0'
    cap_add: [DAC_READ_SEARCH]
    entrypoint: [cke-client, login-file, --ca, /ca/people, --people, /etc/cke/people.yaml]
    command: [--help]
    healthcheck: { disable: true }
    tmpfs: [/tmp]
    volumes:
      - ./cke.yaml:/etc/cke/cke.yaml:ro
      - ./people.yaml:/etc/cke/people.yaml:ro
      - ca:/ca:ro
      - manager-tls:/tls:ro

  # set-up.sh runs this service to issue a machine's certificates, and to install each certificate in its program's volume.
  certificates:
    network_mode: none
    image: cke-temporal:0.2.0
    profiles: [tools]
    user: '0:0'
    entrypoint: ['/bin/sh', '/certificates.sh']
    ulimits: *no-core-dumps
    healthcheck: { disable: true }
    environment:
      CKE_UID: ${CKE_UID}
      POSTGRES_HOST: ${POSTGRES_HOST:-}
      POSTGRES_CA: ${POSTGRES_CA:-}
    volumes:
      - ./certificates.sh:/certificates.sh:ro
      - ca:/out/ca
      - etcd-tls:/out/etcd
      - vault-tls:/out/vault
      - postgres-tls:/out/postgres
      - temporal-tls:/out/temporal
      - manager-tls:/out/manager
      - credentials:/out/credentials
      - snapshots:/out/snapshots

configs:
  hosts: { file: ./hosts }

volumes:
  ca:
  etcd-tls:
  vault-tls:
  postgres-tls:
  temporal-tls:
  manager-tls:
  credentials:
  snapshots:
  postgres:
  etcd:
  vault:
