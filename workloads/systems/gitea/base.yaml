# The settings that system.yaml and the known bugs share.
system: gitea
compose: ./compose.yaml
entry: gitea:3000
services:
  postgres: { survives: [kill] }
headers: { X-User: ann }
operations:
  newRepo:
    args: { name: unique }
    http: POST /api/v1/user/repos
    body: "${value}"
    value: "ann/${value.name}"
    eventually: { http: "GET /api/v1/repos/ann/${value.name}", expect: "${body.name === value.name}" }
timeouts: { operation: 15s, drain: 3s, start: 120s }
