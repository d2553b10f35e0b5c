# etcd on Kubernetes, from a Helm chart. Each run installs the chart in a namespace of its own.
#   whitewater run system.yaml --context NAME --allow agent
#
# Expected verdict: `valid`. Releases before 3.5.28, such as Debian's, can be `invalid`, because a paused leader serves stale reads:
# https://github.com/etcd-io/etcd/issues/20418
system: etcd-helm
summary: etcd from a Helm chart, with linearizable reads and conditional puts
kubernetes: { helm: { chart: ./chart } }
roles:
  # The pods with these labels are the nodes. Clients connect to each of them.
  etcd: { pods: { app: etcd }, port: 2379, needs: majority }
version: etcd --version
model: versioned-kv
operations:
  get:
    http: POST /v3/kv/range
    body: { key: "${base64(key)}" }
    value: "${{ value: unbase64(body.kvs?.[0].value), version: Number(body.kvs?.[0].version ?? 0) }}"
  put:
    # This transaction writes only if the key still has the version that the client saw.
    http: POST /v3/kv/txn
    body:
      compare: [{ key: "${base64(key)}", target: VERSION, result: EQUAL, version: "${version}" }]
      success: [{ request_put: { key: "${base64(key)}", value: "${base64(value)}" } }]
      failure: [{ request_range: { key: "${base64(key)}", keys_only: true } }]
    rejected: "${body.succeeded || !body.responses ? null : body.responses[0].response_range.kvs ? 'ErrVersion' : 'ErrNoKey'}"
# Error codes that mean the operation had no effect and never will. After any other error, the outcome is unknown.
fail: ['"code":(3|8|9|11|12|16)\b']
leader:
  http: POST /v3/maintenance/status
  body: {}
  isLeader: "${body.leader === body.header.member_id}"
  term: "${body.raftTerm}"
