# PostgreSQL 17 and Patroni, both from Debian 13's packages.
FROM debian:trixie-slim
# Patroni creates the database, so the package must not. The UID is 5432 because certificates.sh gives PostgreSQL's key to that UID.
RUN groupadd --gid 5432 postgres \
    && useradd --uid 5432 --gid postgres --home-dir /var/lib/postgresql postgres \
    && mkdir -p /etc/postgresql-common /var/lib/postgresql/data \
    && echo 'create_main_cluster = false' > /etc/postgresql-common/createcluster.conf \
    && apt-get update \
    && DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends --option Dpkg::Options::=--force-confold \
      patroni postgresql-17 python3-etcd \
    && rm -rf /var/lib/apt/lists/* \
    && install --directory --owner postgres --group postgres /var/lib/postgresql /var/lib/postgresql/data /var/run/postgresql
ENV PATH=/usr/lib/postgresql/17/bin:$PATH \
    PATRONICTL_CONFIG_FILE=/etc/patroni.yml
USER postgres
VOLUME /var/lib/postgresql/data
CMD ["patroni", "/etc/patroni.yml"]
