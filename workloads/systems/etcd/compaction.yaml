# Clients also compact etcd's history and defragment its database. Reads and puts must stay linearizable.
extends: ./system.yaml
summary: etcd with compaction and defragmentation during the load
operations:
  revision:
    readOnly: true
    key: false
    http: POST /v3/kv/range
    body: { key: "${base64('any')}" }
    value: "${Number(body.header.revision)}"
  compact:
    readOnly: true # It does not change the current value of any key.
    key: false
    args: { revision: { from: revision.result } }
    http: POST /v3/kv/compaction
    body: { revision: "${value.revision}" }
    rejected: "${body.code === 11 ? 'out-of-range' : null}"
  defragment: { readOnly: true, key: false, http: POST /v3/maintenance/defragment, body: {} }
