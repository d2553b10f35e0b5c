# ZooKeeper 3.8, which upgrade.yaml upgrades to 3.9.
extends: ../current.yaml
system: zookeeper-upgrade
summary: ZooKeeper 3.8, upgraded to 3.9
image: { packages: [zookeeper, default-jre-headless], suite: bookworm }
versions: { next: { image: { packages: [zookeeper, default-jre-headless], suite: trixie } } }
