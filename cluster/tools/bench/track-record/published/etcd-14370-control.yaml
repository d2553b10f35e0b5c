extends: ./etcd-14370.yaml
image: [{ packages: [etcd-server], suite: bookworm }]
