# Patroni's default mode. The primary acknowledges a commit before a standby has it, so a failover can lose commits.
# Apply this file before ../manifests, because Patroni reads these settings only when it creates the database.
apiVersion: v1
kind: ConfigMap
metadata: { name: patroni-overrides }
data:
  overrides.yaml: |
    bootstrap: { dcs: { synchronous_mode: false, synchronous_mode_strict: false } }
