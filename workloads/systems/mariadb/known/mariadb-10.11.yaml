# The release that the known bug was measured on.
extends: ../system.yaml
image: { packages: [mariadb-server, galera-4, rsync], suite: bookworm }
