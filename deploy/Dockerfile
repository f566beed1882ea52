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
# Any user id may write to the volumes. Values and secrets in them are readable only by their owner.
RUN rm -rf /usr/local/lib/node_modules /usr/local/bin/npm /usr/local/bin/npx /usr/local/bin/corepack /opt/yarn* \
  && mkdir -m 1777 /var/lib/confman /var/lib/confman-cli && chown 10001:10001 /var/lib/confman \
  && ln -s /opt/confman/scripts/installed.cjs /usr/local/bin/confman
COPY --from=build /usr/bin/tini /usr/bin/tini
COPY --from=build /product /opt/confman
COPY --from=build /confman /confman
# The CLI's state is kept apart, because a restore needs an empty data directory.
ENV CONFMAN_DATA=/var/lib/confman XDG_STATE_HOME=/var/lib/confman-cli
USER 10001
WORKDIR /var/lib/confman
VOLUME /var/lib/confman /var/lib/confman-cli
EXPOSE 6100 6101
HEALTHCHECK --interval=10s --start-period=60s CMD ["node", "/opt/confman/scripts/healthy.mjs"]
ENTRYPOINT ["tini", "--", "confman"]
CMD ["node"]
