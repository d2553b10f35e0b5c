# mariadb-10.11.yaml without locking reads.
extends: ../unlocked.yaml
image: { packages: [mariadb-server, galera-4, rsync], suite: bookworm }
