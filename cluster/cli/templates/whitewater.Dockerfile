# Runs campaigns in a container. The nodes run as sibling containers, through the mounted Docker socket:
#
#   docker build -f whitewater.Dockerfile -t whitewater-campaign .
#   docker run --rm --init --pid host --stop-timeout 300 -v /var/run/docker.sock:/var/run/docker.sock \
#     -v "$PWD/whitewater-runs:/campaign/whitewater-runs" whitewater-campaign campaign.yaml
#
# Access to that socket is equivalent to root on the host. With --pid host, the next run can detect a killed run and remove its nodes.
# --stop-timeout gives Whitewater time to write the report and remove the nodes after `docker stop`.
ARG BASE=node:26-bookworm-slim
FROM ${BASE}
# python3 runs the clients of the examples, and npm needs git for Git URLs. Add what your own client programs need.
RUN apt-get update \
  && apt-get install --yes --no-install-recommends ca-certificates git python3 \
  && rm -rf /var/lib/apt/lists/*
WORKDIR /campaign
ENV PATH=/campaign/node_modules/.bin:$PATH
# A .dockerignore with node_modules and whitewater-runs keeps this small.
COPY . .
RUN npm ci
ENTRYPOINT ["node_modules/.bin/whitewater", "campaign"]
