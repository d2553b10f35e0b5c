system: n8n
compose: ../compose.yaml
entry: n8n:5678
# The test creates the owner and the API keys. The throwaway password is an expression, because a bundle masks a literal one.
setup: >-
  node -e "const password = ['Example', 1].join('-');
  fetch('http://127.0.0.1:5678/rest/owner/setup', { method: 'POST', headers: { 'Content-Type': 'application/json' },
  body: JSON.stringify({ email: 'ann@example.org', firstName: 'Ann', lastName: 'Lee', password }) })
  .then((response) => response.text()).then((text) => assert.match(text, /ann@example.org|already setup/))"
users:
  login:
    - http: POST /rest/login
      body: { emailOrLdapLoginId: ann@example.org, password: "${['Example', 1].join('-')}" }
    - name: apiKey
      http: POST /rest/api-keys
      body:
        label: ${user.name}
        scopes: [workflow:create, workflow:read, workflow:update, workflow:activate, workflow:deactivate]
        expiresAt: null
      value: ${body.data.rawApiKey}
headers: { X-N8N-API-KEY: "${apiKey}" }
journeys:
  workflow:
    - name: create
      args: { path: unique }
      http: POST /api/v1/workflows
      body:
        name: Orders
        nodes: [{ id: a, name: Webhook, type: n8n-nodes-base.webhook, typeVersion: 2, position: [0, 0], parameters: { path: "${value.path}" } }]
        connections: {}
        settings: {}
      value: "${{ id: body.id, path: value.path }}"
    - name: activate
      http: POST /api/v1/workflows/${create.id}/activate
      body: {}
    - name: edit
      args: { notes: unique }
      http: PUT /api/v1/workflows/${create.id}
      body:
        name: Orders
        nodes: [{ id: a, name: Webhook, type: n8n-nodes-base.webhook, typeVersion: 2, position: [0, 0], parameters: { path: "${create.path}" }, notes: "${value.notes}" }]
        connections: {}
        settings: {}
    - name: deactivate
      http: POST /api/v1/workflows/${create.id}/deactivate
      body: {}
explore:
  reads: ["GET /api/v1/workflows/${create.id}", "GET /webhook/${create.path}"]
timeouts: { operation: 20s, drain: 20s, start: 5m }
