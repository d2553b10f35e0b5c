extends: ./etcd-18089.yaml
image: [{ packages: [etcd-server], suite: trixie }]
