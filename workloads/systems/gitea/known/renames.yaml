extends: ../base.yaml
system: gitea
journeys:
  repo:
    - { name: create, args: { name: unique }, http: POST /api/v1/user/repos, body: "${value}", eventually: false }
    - { name: rename1, args: { name: unique }, http: "PATCH /api/v1/repos/ann/${create.name}", body: "${value}", eventually: false }
    - { name: rename2, args: { name: unique }, http: "PATCH /api/v1/repos/ann/${rename1.name}", body: "${value}", eventually: false }
    - { name: rename3, args: { name: unique }, http: "PATCH /api/v1/repos/ann/${rename2.name}", body: "${value}", eventually: false }
    - { name: rename4, args: { name: unique }, http: "PATCH /api/v1/repos/ann/${rename3.name}", body: "${value}", eventually: false }
check:
  # A repository has a redirect once it has been renamed, so its creation was complete.
  - name: repositories have their Git folders
    in: gitea
    run: |
      set -e
      repos=$(psql -h postgres -U postgres -Atc "SELECT name FROM repository WHERE id IN (SELECT redirect_repo_id FROM repo_redirect)")
      for repo in $repos; do test -d "data/gitea-repositories/ann/$repo.git" || echo "$repo"; done
    expect: empty
