# Patroni's default mode. A failover can lose acknowledged commits, and a run detects that.
extends: ./system.yaml
summary: PostgreSQL with Patroni on Kubernetes, with asynchronous replication
kubernetes: { manifests: [./manifests, ./overrides/asynchronous.yaml] }
setup: []
