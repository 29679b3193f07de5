# Node.js and the packages that `npm ci` would download, because builds in the lab have no network access.
FROM cke.lab/debian:12
COPY node /usr/local/bin/node
COPY node_modules /npm-ci/node_modules
CMD ["node"]
