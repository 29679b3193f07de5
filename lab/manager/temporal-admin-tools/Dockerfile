# Stands in for the published temporalio/admin-tools image in docker-compose.yml.
FROM cke.lab/debian:12
RUN groupadd --gid 1000 temporal && useradd --uid 1000 --gid 1000 --create-home temporal
COPY temporal temporal-sql-tool /usr/local/bin/
COPY schema /etc/temporal/schema
USER temporal
CMD ["sleep", "infinity"]
