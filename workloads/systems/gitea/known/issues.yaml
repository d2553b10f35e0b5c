extends: ../base.yaml
system: gitea
operations:
  newIssue:
    args: { repo: { from: newRepo.result }, title: unique }
    http: POST /api/v1/repos/${value.repo}/issues
    body: { title: "${value.title}" }
    value: ${body.number}
    eventually: { http: "GET /api/v1/repos/${value.repo}/issues/${result}", expect: "${body.title === value.title}", mayBeUnchecked: true }
