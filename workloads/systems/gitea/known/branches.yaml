system: gitea
compose: ../compose.yaml
entry: gitea:3000
headers: { X-User: ann }
journeys:
  branch:
    - name: newRepo
      args: { name: unique }
      http: POST /api/v1/user/repos
      body: { name: "${value.name}", auto_init: true }
    - { name: protect, http: "POST /api/v1/repos/ann/${newRepo.name}/branch_protections", body: { rule_name: main } }
    - { name: renameBranch, http: "PATCH /api/v1/repos/ann/${newRepo.name}/branches/main", body: { name: trunk } }
explore:
  reads:
    - GET /api/v1/repos/ann/${newRepo.name}/branches/main
    - GET /api/v1/repos/ann/${newRepo.name}/branches/trunk
    - GET /api/v1/repos/ann/${newRepo.name}/branch_protections
    - GET /api/v1/repos/ann/${newRepo.name}/git/refs
    - GET /api/v1/repos/ann/${newRepo.name}/raw/README.md
timeouts: { operation: 15s, drain: 3s, start: 120s }
