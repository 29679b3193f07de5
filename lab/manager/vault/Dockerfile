# Stands in for the published hashicorp/vault image in docker-compose.yml. As in that image, the user vault has UID 100.
FROM cke.lab/debian:12
RUN groupadd --gid 1000 vault && (userdel "$(id -nu 100)" || true) && useradd --uid 100 --gid 1000 --no-create-home vault \
    && mkdir -p /vault/config /vault/file /vault/logs && chown -R vault:vault /vault
COPY vault /bin/vault
COPY docker-entrypoint.sh /usr/local/bin/
VOLUME /vault/logs /vault/file
EXPOSE 8200
ENTRYPOINT ["docker-entrypoint.sh"]
CMD ["server", "-dev"]
