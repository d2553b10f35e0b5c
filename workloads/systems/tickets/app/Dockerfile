ARG BASE_IMAGE=debian:bookworm-slim

FROM ${BASE_IMAGE} AS base
RUN apt-get update \
    && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \
       curl nodejs node-pg node-redis postgresql-15 redis-server \
    && rm -rf /var/lib/apt/lists/*

FROM base AS redis
USER redis
CMD ["redis-server", "--dir", "/var/lib/redis", "--appendonly", "yes", "--protected-mode", "no"]

FROM base AS postgres
USER postgres
ENV PATH=/usr/lib/postgresql/15/bin:$PATH PGDATA=/var/lib/postgresql/data
COPY schema.sql /
RUN initdb && echo "host all all samenet trust" >> $PGDATA/pg_hba.conf && postgres --single < /schema.sql
STOPSIGNAL SIGINT
CMD ["postgres", "-c", "listen_addresses=*"]

FROM base AS app
USER nobody
WORKDIR /app
COPY *.cjs ./
