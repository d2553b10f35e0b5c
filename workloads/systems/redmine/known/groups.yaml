system: redmine
compose: ../compose.yaml
entry: redmine:3000
# Redmine's default account.
headers: { Authorization: "Basic ${base64('admin:admin')}" }
journeys:
  access:
    - name: newProject
      args: { name: unique }
      http: POST /projects.json
      body: { project: { name: "${value.name}", identifier: "${value.name}", is_public: false } }
    - name: newUser
      args: { login: unique }
      http: POST /users.json
      body: { user: { login: "${value.login}", firstname: Ann, lastname: Lee, mail: "${value.login}@example.com" } }
      value: ${body.user.id}
    - name: newGroup
      args: { name: unique }
      http: POST /groups.json
      body: { group: { name: "${value.name}", user_ids: ["${newUser}"] } }
      value: ${body.group.id}
    - name: grantRole
      http: POST /projects/${newProject.name}/memberships.json
      # Role 3 is Manager.
      body: { membership: { user_id: "${newGroup}", role_ids: [3] } }
    - name: leaveGroup
      http: DELETE /groups/${newGroup}/users/${newUser}.json
explore:
  reads:
    - GET /users/${newUser}.json?include=memberships,groups
    - GET /groups/${newGroup}.json?include=memberships
timeouts: { operation: 30s, drain: 2s, start: 120s }
