# etcd 3.4, which upgrade.yaml upgrades to 3.5.
extends: ../current.yaml
system: etcd-upgrade
summary: etcd 3.4, upgraded to 3.5
image: { packages: [etcd-server], suite: bookworm }
versions: { next: { image: { packages: [etcd-server, etcd-client], suite: trixie } } }
