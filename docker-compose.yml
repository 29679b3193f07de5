# The manager: Temporal with PostgreSQL and its Web UI, Vault, the management etcd, and the worker. One worker keeps any
# number of clusters. Everything listens on this machine's loopback address only. How to start it: docs/install-manager.md.
name: cke

x-restart: &restart
  restart: unless-stopped
  logging:
    driver: json-file
    options: { max-size: 10m, max-file: '3' }
  # The memory of each of them holds keys.
  ulimits: &no-core-dumps { core: 0 }

x-hardened: &hardened
  ulimits: *no-core-dumps
  read_only: true
  cap_drop: [ALL]
  security_opt: ['no-new-privileges:true']

services:
  # Makes the manager's own certificates and hands them out: each service sees its own key only. Renews what ends soon.
  prepare:
    image: cke-temporal:0.2.0
    build: { context: ., args: { CKE_UID: '${CKE_UID:-10001}' } }
    user: '0:0'
    entrypoint: ['/bin/sh', '/prepare.sh']
    ulimits: *no-core-dumps
    environment:
      CKE_UID: ${CKE_UID:-10001}
    healthcheck: { disable: true }
    network_mode: none
    volumes:
      - ./deploy/prepare.sh:/prepare.sh:ro
      - ca:/out/ca
      - etcd-tls:/out/etcd
      - vault-tls:/out/vault
      - temporal-tls:/out/temporal
      - manager-tls:/out/manager
      - worker-tls:/out/worker
      - credentials:/out/credentials
      - snapshots:/out/snapshots

  postgres:
    <<: *restart
    # Stays on Debian 12: another release's C library sorts text differently, and indexes of standing databases would be wrong.
    image: postgres:16.16-bookworm
    environment:
      POSTGRES_USER: temporal
      POSTGRES_PASSWORD: ${POSTGRES_PASSWORD:?set POSTGRES_PASSWORD in .env}
    networks: [database]
    volumes:
      - postgres:/var/lib/postgresql/data
    healthcheck:
      test: ['CMD', 'pg_isready', '--username=temporal', '--quiet']
      interval: 5s
      timeout: 3s
      retries: 20

  # Creates and upgrades Temporal's tables, then ends.
  temporal-schema:
    image: temporalio/admin-tools:1.32.2
    entrypoint: ['/bin/sh', '/temporal-schema.sh']
    ulimits: *no-core-dumps
    environment:
      SQL_PLUGIN: postgres12
      SQL_HOST: postgres
      SQL_PORT: '5432'
      SQL_USER: temporal
      SQL_PASSWORD: ${POSTGRES_PASSWORD:?set POSTGRES_PASSWORD in .env}
    networks: [database]
    volumes:
      - ./deploy/temporal-schema.sh:/temporal-schema.sh:ro
    depends_on:
      postgres: { condition: service_healthy }

  temporal:
    <<: *restart
    image: temporalio/server:1.32.2
    environment:
      DB: postgres12
      DB_PORT: '5432'
      POSTGRES_SEEDS: postgres
      POSTGRES_USER: temporal
      POSTGRES_PWD: ${POSTGRES_PASSWORD:?set POSTGRES_PASSWORD in .env}
      BIND_ON_IP: 0.0.0.0
      # Its services are all in this container, and talk to one another by this address.
      TEMPORAL_BROADCAST_ADDRESS: 127.0.0.1
      # Who gets in may do everything, so only the manager's own programs do. People get to `logins`, which knows their roles.
      FRONTEND_GRPC_PORT: '7232'
      TEMPORAL_TLS_REQUIRE_CLIENT_AUTH: 'true'
      TEMPORAL_TLS_SERVER_CA_CERT: /tls/programs.crt
      TEMPORAL_TLS_SERVER_CERT: /tls/temporal.crt
      TEMPORAL_TLS_SERVER_KEY: /tls/temporal.key
      TEMPORAL_TLS_INTERNODE_SERVER_NAME: temporal
      TEMPORAL_TLS_CLIENT1_CA_CERT: /tls/programs.crt
      TEMPORAL_TLS_FRONTEND_CERT: /tls/temporal.crt
      TEMPORAL_TLS_FRONTEND_KEY: /tls/temporal.key
      TEMPORAL_TLS_FRONTEND_SERVER_NAME: temporal
      TEMPORAL_TLS_REFRESH_INTERVAL: 1h
      # Each shard costs CPU, also at rest. A manager keeps the number that its database was made with, whatever stands here later.
      NUM_HISTORY_SHARDS: '64'
      DYNAMIC_CONFIG_FILE_PATH: /etc/temporal/config/dynamicconfig/cke.yaml
    networks: [database, temporal, web]
    volumes:
      - ./deploy/temporal-dynamic-config.yaml:/etc/temporal/config/dynamicconfig/cke.yaml:ro
      - temporal-tls:/tls:ro
    healthcheck:
      test: ['CMD', 'nc', '-z', '127.0.0.1', '7232']
      interval: 5s
      timeout: 3s
      start_period: 30s
      retries: 20
    depends_on:
      prepare: { condition: service_completed_successfully }
      temporal-schema: { condition: service_completed_successfully }

  # Creates the namespace and the search attributes, then ends.
  temporal-namespace:
    image: temporalio/admin-tools:1.32.2
    entrypoint: ['/bin/sh', '/temporal-namespace.sh']
    ulimits: *no-core-dumps
    environment:
      TEMPORAL_ADDRESS: temporal:7232
      TEMPORAL_TLS_SERVER_CA_CERT_PATH: /tls/ca.crt
      TEMPORAL_TLS_CLIENT_CERT_PATH: /tls/temporal.crt
      TEMPORAL_TLS_CLIENT_KEY_PATH: /tls/temporal.key
    networks: [temporal]
    volumes:
      - ./deploy/temporal-namespace.sh:/temporal-namespace.sh:ro
      - temporal-tls:/tls:ro
    depends_on:
      temporal: { condition: service_healthy }

  temporal-ui:
    <<: *restart
    image: temporalio/ui:2.58.1
    # The key is another user's.
    user: '0:0'
    environment:
      TEMPORAL_ADDRESS: temporal:7232
      TEMPORAL_TLS_CA: /tls/ca.crt
      TEMPORAL_TLS_CERT: /tls/temporal.crt
      TEMPORAL_TLS_KEY: /tls/temporal.key
      TEMPORAL_TLS_ENABLE_HOST_VERIFICATION: 'true'
      # It has no login: whoever opens a page may only read.
      TEMPORAL_DISABLE_WRITE_ACTIONS: ${TEMPORAL_DISABLE_WRITE_ACTIONS:-true}
      TEMPORAL_DEFAULT_NAMESPACE: cke
      # Asked by the browser, not by this container: the worker decrypts what the pages show, for browsers with its cookie.
      TEMPORAL_CODEC_ENDPOINT: http://127.0.0.1:9465
      TEMPORAL_CODEC_INCLUDE_CREDENTIALS: 'true'
      # Becomes a value in a YAML file: no colon, no quotes.
      TEMPORAL_CODEC_DEFAULT_ERROR_MESSAGE: To read what is encrypted here, open the link that this command prints — cke-client web-ui
      TEMPORAL_CODEC_DEFAULT_ERROR_LINK: http://127.0.0.1:9465
    networks: [web]
    volumes:
      - temporal-tls:/tls:ro
    ports:
      - '127.0.0.1:8080:8080'
    depends_on:
      temporal: { condition: service_healthy }

  # Starts sealed and waits for a person: docs/install-manager.md, "Initialise Vault", and docs/manager-care.md, "Unseal Vault".
  vault:
    <<: *restart
    image: hashicorp/vault:1.21.4
    command: ['server']
    # Its audit log is here, too: who used which key.
    logging:
      driver: json-file
      options: { max-size: 50m, max-file: '10', compress: 'true' }
    environment:
      VAULT_ADDR: https://127.0.0.1:8200
      VAULT_CACERT: /tls/ca.crt
      # Memory locking is off (vault.hcl), so the capability for it is not needed.
      SKIP_SETCAP: 'true'
    networks: [default]
    volumes:
      - ./deploy/vault.hcl:/vault/config/vault.hcl:ro
      - vault-tls:/tls:ro
      - vault:/vault/file
    ports:
      - '127.0.0.1:8200:8200'
    healthcheck:
      # 0 is unsealed, 2 is sealed: both are a Vault that answers.
      test: ['CMD-SHELL', 'vault status >/dev/null 2>&1; test $$? -ne 1']
      interval: 5s
      timeout: 3s
      retries: 20
    depends_on:
      prepare: { condition: service_completed_successfully }

  # The management etcd: declarations, records and history of all clusters. The common name of a client's certificate is its user.
  etcd:
    <<: *restart
    image: quay.io/coreos/etcd:v3.7.4
    command:
      - /usr/local/bin/etcd
      - --name=manager
      - --data-dir=/var/lib/etcd
      - --listen-client-urls=https://0.0.0.0:2379
      - --advertise-client-urls=https://etcd:2379
      - --listen-peer-urls=http://127.0.0.1:2380
      - --initial-advertise-peer-urls=http://127.0.0.1:2380
      - --initial-cluster=manager=http://127.0.0.1:2380
      - --client-cert-auth
      - --trusted-ca-file=/tls/ca.crt
      - --cert-file=/tls/server.crt
      - --key-file=/tls/server.key
      # It would ask etcd in its own name, whoever asks.
      - --enable-grpc-gateway=false
      - --auto-compaction-mode=periodic
      - --auto-compaction-retention=1h
      - --quota-backend-bytes=2147483648
    environment:
      ETCDCTL_ENDPOINTS: https://127.0.0.1:2379
      ETCDCTL_CACERT: /tls/ca.crt
      ETCDCTL_CERT: /tls/root.crt
      ETCDCTL_KEY: /tls/root.key
    networks: [etcd]
    volumes:
      - etcd-tls:/tls:ro
      - etcd:/var/lib/etcd
    ports:
      - '127.0.0.1:2379:2379'
    healthcheck:
      test: ['CMD', '/usr/local/bin/etcdctl', 'endpoint', 'health']
      interval: 5s
      timeout: 3s
      retries: 20
    depends_on:
      prepare: { condition: service_completed_successfully }

  # Gives the management etcd its roles and users, and lets people's clients use Temporal within their roles. After an upgrade from release
  # 0.1.0 it first lets the login files of that release go on until they have expired: docs/manager-care.md, "From release 0.1.0".
  logins:
    <<: [*restart, *hardened]
    image: cke-temporal:0.2.0
    user: '${CKE_UID:-10001}:${CKE_UID:-10001}'
    init: true
    command: [node, worker/logins.ts]
    healthcheck: { disable: true }
    networks: [etcd, temporal]
    volumes:
      - ./deploy/cke.yaml:/etc/cke/cke.yaml:ro
      - manager-tls:/tls:ro
    ports:
      - '127.0.0.1:7232:7232'
      # Closed on a new manager.
      - '127.0.0.1:7233:7233'
    depends_on:
      etcd: { condition: service_healthy }
      temporal: { condition: service_healthy }

  worker:
    <<: [*restart, *hardened]
    image: cke-temporal:0.2.0
    user: '${CKE_UID:-10001}:${CKE_UID:-10001}'
    init: true
    # Activities get 20 s to end, then they are cancelled and taken up again by the next worker.
    stop_grace_period: 45s
    tmpfs: [/tmp]
    environment:
      CKE_LOG_LEVEL: ${CKE_LOG_LEVEL:-}
    networks: [default, etcd, temporal]
    volumes:
      - ./deploy/cke.yaml:/etc/cke/cke.yaml:ro
      - worker-tls:/tls:ro
      # Written when a secret-id is exchanged.
      - credentials:/var/lib/cke/credentials
      # Of the clusters' etcd: before members change, and by etcd_backup.
      - snapshots:/var/lib/cke/snapshots
    ports:
      - '127.0.0.1:9464:9464'
      - '127.0.0.1:9465:9465'
    depends_on:
      prepare: { condition: service_completed_successfully }
      temporal-namespace: { condition: service_completed_successfully }
      etcd: { condition: service_healthy }
      vault: { condition: service_healthy }

  # docker compose run --rm client status: cke-client in the directory you stand in.
  client:
    <<: *hardened
    image: cke-temporal:0.2.0
    profiles: [client]
    user: '${CKE_UID:-10001}:${CKE_UID:-10001}'
    entrypoint: [cke-client]
    command: [--help]
    working_dir: /work
    healthcheck: { disable: true }
    tmpfs: [/tmp]
    environment:
      # Docker keeps it on disk as long as the container is there: let cke-client ask for it, or use --vault-token-stdin.
      VAULT_TOKEN: ${VAULT_TOKEN:-}
      CKE_OPERATOR: ${CKE_OPERATOR:-}
      CKE_CLUSTER: ${CKE_CLUSTER:-}
    networks: [default, etcd, temporal]
    volumes:
      - ./deploy/cke.yaml:/etc/cke/cke.yaml:ro
      - manager-tls:/tls:ro
      - credentials:/var/lib/cke/credentials
      - ${PWD:-.}:/work

  # docker compose run --rm -T login-file NAME --ssh USER@THIS-MACHINE: a file for cke-client on another machine.
  login-file:
    <<: *hardened
    image: cke-temporal:0.2.0
    profiles: [client]
    # Reads the CA's key, which is root's, and the credentials, which are the worker's.
    user: '0:0'
    cap_add: [DAC_READ_SEARCH]
    entrypoint: [cke-client, login-file, --ca, /ca, --address, 127.0.0.1]
    command: [--help]
    healthcheck: { disable: true }
    tmpfs: [/tmp]
    networks: [default, etcd]
    volumes:
      - ./deploy/cke.yaml:/etc/cke/cke.yaml:ro
      - ca:/ca:ro
      - manager-tls:/tls:ro
      - credentials:/var/lib/cke/credentials:ro

# Who is in none with a server can't reach it: a container beside Temporal reaches neither the management etcd nor Vault.
networks:
  # Vault's. It has this name since there was no other, and `init --bound-cidr` may name its addresses.
  default:
  database:
  etcd:
  temporal:
  web:

volumes:
  ca:
  etcd-tls:
  vault-tls:
  temporal-tls:
  manager-tls:
  worker-tls:
  credentials:
  snapshots:
  postgres:
  etcd:
  vault:
