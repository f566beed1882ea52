# Node and command line in one. Built from the root of a checkout: docker build -f deploy/Dockerfile -t confman .
FROM node:24-trixie-slim AS build
RUN apt-get update && apt-get install -y --no-install-recommends patchelf tini && rm -rf /var/lib/apt/lists/*
WORKDIR /src
COPY . .
# Everything that the product loads, and nothing else, in one folder.
RUN node scripts/image-folder.mjs /product
# The command line for other images: docs/guides/kubernetes.md#images-without-nodejs
RUN node scripts/sidecar-folder.mjs /confman

FROM node:24-trixie-slim
# The image needs no package manager of Node's once everything is installed.
RUN rm -rf /usr/local/lib/node_modules /usr/local/bin/npm /usr/local/bin/npx /usr/local/bin/corepack /opt/yarn* \
  && mkdir -m 0700 /var/lib/confman && chown 10001:10001 /var/lib/confman \
  && ln -s /opt/confman/scripts/installed.mjs /usr/local/bin/confman
COPY --from=build /usr/bin/tini /usr/bin/tini
COPY --from=build /product /opt/confman
COPY --from=build /confman /confman
ENV CONFMAN_DATA=/var/lib/confman
USER 10001
WORKDIR /var/lib/confman
VOLUME /var/lib/confman
EXPOSE 6100 6101
HEALTHCHECK --interval=10s --start-period=60s CMD ["node", "/opt/confman/scripts/healthy.mjs"]
ENTRYPOINT ["tini", "--", "confman"]
CMD ["node"]
