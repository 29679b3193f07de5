# The worker and cke-client in one image: Debian slim, not root, nothing to write to but /tmp and its credentials.

FROM node:24-trixie-slim AS build
WORKDIR /opt/cke
COPY package.json package-lock.json ./
# Install scripts only build optional speed-ups (ssh2 has JavaScript of its own for all of it).
RUN npm ci --omit=dev --ignore-scripts --no-audit --no-fund && npm cache clean --force
# Temporal's package carries its engine for five platforms; one is used.
RUN keep="$(node -p "({ x64: 'x86_64', arm64: 'aarch64' })[process.arch]")-unknown-linux-gnu" \
    && test -d "node_modules/@temporalio/core-bridge/releases/$keep" \
    && find node_modules/@temporalio/core-bridge/releases -mindepth 1 -maxdepth 1 ! -name "$keep" -exec rm -r {} +
COPY cluster cluster
COPY workflows workflows
COPY activities activities
COPY worker worker
COPY client client
RUN node worker/build-bundle.ts workflow-bundle.js

# Restore drills of snapshots run these. As new as the newest etcd of a cluster: an older one can't read its data.
FROM quay.io/coreos/etcd:v3.7.4 AS etcd

FROM node:24-trixie-slim
# openssl makes the manager's own certificates (deploy/prepare.sh).
RUN apt-get update \
    && apt-get install --yes --no-install-recommends ca-certificates openssl \
    && rm -rf /var/lib/apt/lists/*
COPY --from=build /opt/cke /opt/cke
COPY --from=etcd /usr/local/bin/etcd /usr/local/bin/etcdutl /usr/local/bin/
RUN printf '#!/bin/sh\nexec node /opt/cke/client/main.ts "$@"\n' > /usr/local/bin/cke-client \
    && chmod 0755 /usr/local/bin/cke-client
ENV NODE_ENV=production \
    CKE_CONFIG=/etc/cke/cke.yaml \
    CKE_WORKFLOW_BUNDLE=/opt/cke/workflow-bundle.js \
    MALLOC_ARENA_MAX=2 \
    NODE_COMPILE_CACHE=/opt/cke/compile-cache
WORKDIR /opt/cke
# Node.js reads only the compiled code of the user who runs it: the compose files name the one of their containers.
ARG CKE_UID=10001
RUN install -d -o "$CKE_UID" -g "$CKE_UID" compile-cache
USER $CKE_UID:$CKE_UID
# These end at once, and leave their compiled code in the cache. Containers can't write there, and would compile at each start.
RUN node --max-semi-space-size=8 worker/main.ts 2>/dev/null; cke-client --help >/dev/null \
    && node --eval "for (const file of fs.globSync('client/{session,failure,commands/*}.ts')) import('./' + file)"
EXPOSE 9464
HEALTHCHECK --interval=10s --timeout=5s --start-period=30s --retries=3 \
    CMD ["node", "-e", "http.get('http://127.0.0.1:9464/healthz', (r) => process.exit(r.statusCode === 200 ? 0 : 1))"]
CMD ["node", "--max-semi-space-size=8", "worker/main.ts"]
