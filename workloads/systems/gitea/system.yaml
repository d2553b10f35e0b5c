# Gitea 1.25.5 with PostgreSQL. The promise: a 2xx response means what the API's description says, and a request that
# fails leaves existing data intact. https://docs.gitea.com/api/1.25/
extends: ./base.yaml
system: gitea
summary: Gitea's repositories, issues and teams on PostgreSQL
journeys:
  repo:
    - { name: repoToRename, args: { name: unique }, http: POST /api/v1/user/repos, body: "${value}", value: "${{ id: body.id, name: body.name }}", eventually: false }
    - name: describeRepo
      args: { description: unique }
      http: PATCH /api/v1/repos/ann/${repoToRename.name}
      body: "${value}"
      eventually: { http: "GET /api/v1/repositories/${repoToRename.id}", part: description, expect: "${body.description === value.description}", absent: "${body.description === ''}" }
    - name: renameRepo
      args: { name: unique }
      http: PATCH /api/v1/repos/ann/${repoToRename.name}
      body: "${value}"
      eventually: { http: "GET /api/v1/repositories/${repoToRename.id}", part: name, expect: "${body.name === value.name}", absent: "${body.name === repoToRename.name}" }
  issue:
    - name: newIssue
      args: { repo: { from: newRepo.result }, title: unique }
      http: POST /api/v1/repos/${value.repo}/issues
      body: { title: "${value.title}" }
      # The bug in known/empty-issue.md counts as an unknown outcome here, so that a search continues past it.
      ok: "${status === 201 && body.number > 0}"
      value: "${value.repo}/issues/${body.number}"
      eventually: { http: "GET /api/v1/repos/${result}", expect: "${body.title === value.title}", mayBeUnchecked: true }
    - name: comment
      args: { body: unique }
      http: POST /api/v1/repos/${newIssue}/comments
      body: "${value}"
      eventually: { http: "GET /api/v1/repos/${newIssue}/comments", expect: "${body.length === 1 && body[0].body === value.body}", absent: "${status === 404 || body.length === 0}" }
    - name: closeIssue
      http: PATCH /api/v1/repos/${newIssue}
      body: { state: closed }
      eventually: { http: "GET /api/v1/repos/${newIssue}", part: state, expect: "${body.state === 'closed'}" }
  team:
    - name: newOrg
      args: { username: unique }
      http: POST /api/v1/orgs
      body: "${value}"
      eventually: { http: "GET /api/v1/orgs/${value.username}", expect: "${body.username === value.username}" }
    - name: newTeam
      args: { name: unique }
      http: POST /api/v1/orgs/${newOrg.username}/teams
      body: { name: "${value.name}", units: [repo.code] }
      value: ${body.id}
      eventually: { http: "GET /api/v1/teams/${result}", expect: "${body.name === value.name}", mayBeUnchecked: true }
    - name: deleteTeam
      http: DELETE /api/v1/teams/${newTeam}
      eventually: { http: "GET /api/v1/teams/${newTeam}", expect: "${status === 404}" }
check:
  - name: comments are counted
    in: postgres
    run: psql -Atc 'SELECT name FROM issue i WHERE num_comments <> (SELECT count(*) FROM comment WHERE issue_id = i.id AND type = 0)'
    expect: empty
  # Only a repository whose creation was acknowledged gets a description.
  - name: repositories have their Git folders
    in: gitea
    run: |
      set -e
      repos=$(psql -h postgres -U postgres -Atc "SELECT lower(owner_name || '/' || name) FROM repository WHERE description <> ''")
      for repo in $repos; do test -d "data/gitea-repositories/$repo.git" || echo "$repo"; done
    expect: empty
