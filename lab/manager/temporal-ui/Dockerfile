# Stands in for the published temporalio/ui image in docker-compose.yml.
FROM cke.lab/debian:12
RUN groupadd --gid 1000 temporal && useradd --uid 1000 --gid 1000 --create-home temporal
WORKDIR /home/ui-server
COPY temporal-ui-server ui-server
COPY docker.yaml config/docker.yaml
USER temporal
ENTRYPOINT ["./ui-server", "--env", "docker", "start"]
