# Stands in for the published postgres image in docker-compose.yml. It uses the build machine's PostgreSQL.
FROM cke.lab/postgresql
RUN mkdir -m 1777 /tmp && ln -sf /usr/lib/postgresql/*/bin/* /usr/local/bin/
COPY docker-entrypoint.sh /usr/local/bin/
ENV PGDATA=/var/lib/postgresql/data
VOLUME /var/lib/postgresql/data
STOPSIGNAL SIGINT
ENTRYPOINT ["docker-entrypoint.sh"]
CMD ["postgres"]
