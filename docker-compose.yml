# The manager: Temporal with PostgreSQL and its Web UI, Vault, the management etcd, and the worker. One worker manages any number of
# clusters. All ports are published only on this machine's loopback address. To start the manager, see docs/start/install-manager.md.
name: cke

x-restart: &restart
  restart: unless-stopped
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

services:
  # Issues the manager's own certificates, and renews those that expire within 30 days. Each service sees only its own key.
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
    # Stay on Debian 12: the C library of another release sorts text differently, which would corrupt the indexes of existing databases.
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

  # Creates and upgrades Temporal's tables, then exits.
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
      # All Temporal services run in this container, and reach one another at this address.
      TEMPORAL_BROADCAST_ADDRESS: 127.0.0.1
      # Temporal gives every client full access, so only the manager's own programs may connect. People connect to the `logins`
      # service, which enforces their roles.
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
      # Each shard uses CPU, even when idle. The number is fixed when the database is created; changing it later has no effect.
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

  # Creates the namespace and the search attributes, then exits.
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
    # Runs as root, because the TLS key belongs to another user.
    user: '0:0'
    environment:
      TEMPORAL_ADDRESS: temporal:7232
      TEMPORAL_TLS_CA: /tls/ca.crt
      TEMPORAL_TLS_CERT: /tls/temporal.crt
      TEMPORAL_TLS_KEY: /tls/temporal.key
      TEMPORAL_TLS_ENABLE_HOST_VERIFICATION: 'true'
      # The Web UI has no login, so it is read-only by default.
      TEMPORAL_DISABLE_WRITE_ACTIONS: ${TEMPORAL_DISABLE_WRITE_ACTIONS:-true}
      TEMPORAL_DEFAULT_NAMESPACE: cke
      # This container never calls the codec endpoint; the browser does. The worker serves the endpoint, and decrypts payloads for
      # browsers that have the worker's login cookie.
      TEMPORAL_CODEC_ENDPOINT: http://127.0.0.1:9465
      TEMPORAL_CODEC_INCLUDE_CREDENTIALS: 'true'
      # This text is inserted into a YAML file, so it must not contain colons or quotes.
      TEMPORAL_CODEC_DEFAULT_ERROR_MESSAGE: To read what is encrypted here, open the link that this command prints — cke-client web-ui
      TEMPORAL_CODEC_DEFAULT_ERROR_LINK: http://127.0.0.1:9465
    networks: [web]
    volumes:
      - temporal-tls:/tls:ro
    ports:
      - '127.0.0.1:8080:8080'
    depends_on:
      temporal: { condition: service_healthy }

  # Vault starts sealed, and an operator must unseal it. See docs/start/install-manager.md, "Initialise Vault", and docs/manager/manager-care.md,
  # "Unseal Vault".
  vault:
    <<: *restart
    image: hashicorp/vault:1.21.4
    command: ['server']
    # The container's log includes Vault's audit log, which records who used which key.
    logging:
      driver: json-file
      options: { max-size: 50m, max-file: '10', compress: 'true' }
    environment:
      VAULT_ADDR: https://127.0.0.1:8200
      VAULT_CACERT: /tls/ca.crt
      # Memory locking is off (see vault.hcl), so Vault does not need the IPC_LOCK capability.
      SKIP_SETCAP: 'true'
    networks: [default]
    volumes:
      - ./deploy/vault.hcl:/vault/config/vault.hcl:ro
      - vault-tls:/tls:ro
      - vault:/vault/file
    ports:
      - '127.0.0.1:8200:8200'
    healthcheck:
      # Exit code 0 means unsealed and 2 means sealed. In both cases Vault is responding.
      test: ['CMD-SHELL', 'vault status >/dev/null 2>&1; test $$? -ne 1']
      interval: 5s
      timeout: 3s
      retries: 20
    depends_on:
      prepare: { condition: service_completed_successfully }

  # The management etcd stores the declarations, records and history of all clusters. The common name in a client's certificate is
  # the client's etcd user.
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
      # The gRPC gateway would forward every client's requests under etcd's own identity.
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

  # Creates the roles and users of the management etcd, and limits each person's Temporal requests to that person's role. After an
  # upgrade from release 0.1.0, the login files of that release keep working until they expire: see CHANGELOG.md,
  # "Upgrade from 0.1.0".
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
      # Only for login files of release 0.1.0. On a new manager, nothing listens on this port.
      - '127.0.0.1:7233:7233'
    depends_on:
      etcd: { condition: service_healthy }
      temporal: { condition: service_healthy }

  worker:
    <<: [*restart, *hardened]
    image: cke-temporal:0.2.0
    user: '${CKE_UID:-10001}:${CKE_UID:-10001}'
    init: true
    # Activities get 20 s to finish. They are then cancelled, and the next worker retries them.
    stop_grace_period: 45s
    tmpfs: [/tmp]
    environment:
      CKE_LOG_LEVEL: ${CKE_LOG_LEVEL:-}
    networks: [default, etcd, temporal]
    volumes:
      - ./deploy/cke.yaml:/etc/cke/cke.yaml:ro
      - worker-tls:/tls:ro
      # Writable, because the worker stores its new Vault secret-id here after a rotation.
      - credentials:/var/lib/cke/credentials
      # Snapshots of the clusters' etcd, taken before each membership change and on the etcd_backup schedule.
      - snapshots:/var/lib/cke/snapshots
    ports:
      - '127.0.0.1:9464:9464'
      - '127.0.0.1:9465:9465'
    depends_on:
      prepare: { condition: service_completed_successfully }
      temporal-namespace: { condition: service_completed_successfully }
      etcd: { condition: service_healthy }
      vault: { condition: service_healthy }

  # Runs cke-client in your current directory, for example: docker compose run --rm client status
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
      # Docker keeps this token on disk for as long as the container exists. Instead, let cke-client prompt for the token, or use
      # --vault-token-stdin.
      VAULT_TOKEN: ${VAULT_TOKEN:-}
      CKE_OPERATOR: ${CKE_OPERATOR:-}
      CKE_CLUSTER: ${CKE_CLUSTER:-}
    networks: [default, etcd, temporal]
    volumes:
      - ./deploy/cke.yaml:/etc/cke/cke.yaml:ro
      - manager-tls:/tls:ro
      - credentials:/var/lib/cke/credentials
      - ${PWD:-.}:/work

  # Prints a login file for cke-client on another machine:
  # docker compose run --rm -T login-file NAME --ssh USER@THIS-MACHINE
  login-file:
    <<: *hardened
    image: cke-temporal:0.2.0
    profiles: [client]
    # This service reads the CA's key, which root owns, and the credentials, which the worker's user owns.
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

# A container can reach a server only if they share a network. For example, a container that is only on Temporal's networks can't
# reach the management etcd or Vault.
networks:
  # Vault's network. It was once the only network, and keeps its name because `init --bound-cidr` may refer to its addresses.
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
