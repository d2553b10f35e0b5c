# The image of Whitewater's own pods on Kubernetes, for --agent-image. With it, no run installs packages.
ARG BASE_IMAGE=node:26-bookworm-slim
FROM $BASE_IMAGE
RUN apt-get update \
  && apt-get install -y --no-install-recommends iptables perl-base util-linux \
  && rm -rf /var/lib/apt/lists/*
