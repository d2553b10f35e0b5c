# Any node serves these reads from its local state. They may be stale, and a run detects that.
extends: ./system.yaml
summary: etcd with serializable reads, which may be stale
operations: { get: { body: { key: "${base64(key)}", serializable: true } } }
