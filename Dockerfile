# One image for the worker and cke-client, based on Debian slim. It runs as a non-root user, and does not need a writable root file
# system: only /tmp and the mounted volumes are written to.

FROM node:24-trixie-slim AS build
WORKDIR /opt/cke
COPY package.json package-lock.json ./
# Install scripts are skipped: they only build optional native speed-ups, and ssh2 has JavaScript fallbacks for all of them.
RUN npm ci --omit=dev --ignore-scripts --no-audit --no-fund && npm cache clean --force
# Temporal's package includes its native core for five platforms. Keep only the core for this platform.
RUN keep="$(node -p "({ x64: 'x86_64', arm64: 'aarch64' })[process.arch]")-unknown-linux-gnu" \
    && test -d "node_modules/@temporalio/core-bridge/releases/$keep" \
    && find node_modules/@temporalio/core-bridge/releases -mindepth 1 -maxdepth 1 ! -name "$keep" -exec rm -r {} +
COPY cluster cluster
COPY workflows workflows
COPY activities activities
COPY worker worker
COPY client client
RUN node worker/build-bundle.ts workflow-bundle.js

# Restore drills run etcd and etcdutl from this image. It must be as new as the newest etcd of any cluster, because an older etcd
# can't read newer data.
FROM quay.io/coreos/etcd:v3.7.4 AS etcd

FROM node:24-trixie-slim
# deploy/prepare.sh needs openssl to issue the manager's own certificates.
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
# Node.js keeps a separate compile cache for each user, so the compose files pass the UID that their containers run as.
ARG CKE_UID=10001
RUN install -d -o "$CKE_UID" -g "$CKE_UID" compile-cache
USER $CKE_UID:$CKE_UID
# These commands exit immediately, and fill the compile cache. Containers can't write to the cache, so they would otherwise
# recompile the code at every start.
RUN node --max-semi-space-size=8 worker/main.ts 2>/dev/null; cke-client --help >/dev/null \
    && node --eval "for (const file of fs.globSync('client/{session,failure,commands/*}.ts')) import('./' + file)"
EXPOSE 9464
HEALTHCHECK --interval=10s --timeout=5s --start-period=30s --retries=3 \
    CMD ["node", "-e", "http.get('http://127.0.0.1:9464/healthz', (r) => process.exit(r.statusCode === 200 ? 0 : 1))"]
CMD ["node", "--max-semi-space-size=8", "worker/main.ts"]
