# BASE_IMAGE is a local whitewater-node image (Debian 12 with Node and iptables).
ARG BASE_IMAGE
FROM ${BASE_IMAGE} AS node
RUN apt-get update \
    && apt-get install -y --no-install-recommends catatonit containerd containernetworking-plugins etcd-server iproute2 openssl runc \
    && rm -rf /var/lib/apt/lists/*
COPY bin/ /usr/local/bin/
COPY node.sh volumes.sh config/ /etc/kubernetes/
# An overlay file system cannot be the upper layer of another one.
VOLUME /var/lib/containerd /var/lib/kubelet /var/lib/volumes
ENTRYPOINT ["catatonit", "--", "bash", "/etc/kubernetes/node.sh"]

FROM scratch AS pause
COPY --from=node /usr/bin/catatonit /pause
ENTRYPOINT ["/pause", "-P"]

# Replaces the official image in the etcd-helm example.
FROM ${BASE_IMAGE} AS etcd
RUN apt-get update && apt-get install -y --no-install-recommends etcd-client etcd-server && rm -rf /var/lib/apt/lists/*
