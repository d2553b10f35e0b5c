extends: ./case-3.yaml
image: [{ packages: [etcd-server], suite: bookworm }]
