system: store
image: { build: . }
command: node /store.mjs
user: nobody
nodes: 1
port: 8080
model: append-list
operations:
  read: { http: "GET /${key}", value: "${body}" }
  append: { http: "POST /${key}", body: { value: "${value}" } }
