# Stands in for the published temporalio/server image in docker-compose.yml.
FROM cke.lab/debian:12
# Debian's BusyBox has no `nc -z`, which the published image has.
RUN printf '#!/bin/bash\n[ "$1" = -z ] && exec 3<>"/dev/tcp/$2/$3"\n' >/usr/bin/nc && chmod 755 /usr/bin/nc \
    && groupadd --gid 1000 temporal && useradd --uid 1000 --gid 1000 --create-home temporal
COPY temporal-server /usr/local/bin/
COPY entrypoint.sh /etc/temporal/entrypoint.sh
WORKDIR /etc/temporal
USER temporal
CMD ["/etc/temporal/entrypoint.sh"]
