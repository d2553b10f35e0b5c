# Images for the tests of npm libraries. NODE_IMAGE is any Debian 12 image with Node.js 22.18 or later, and npm.
ARG NODE_IMAGE=node:26-bookworm-slim

FROM ${NODE_IMAGE} AS stores
RUN apt-get update \
    && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends postgresql-15 redis-server \
    && rm -rf /var/lib/apt/lists/*
ENV PATH=/usr/lib/postgresql/15/bin:$PATH PGDATA=/var/lib/postgresql/data
USER postgres
RUN initdb -E UTF8 && echo "host all all samenet trust" >> $PGDATA/pg_hba.conf

FROM ${NODE_IMAGE} AS app
WORKDIR /app
ARG PACKAGES
RUN npm install --no-audit --ignore-scripts ${PACKAGES}
USER nobody
