system: pair
image: { build: . }
command: node /store.mjs /data ${node}
nodes: 2
port: 8080
data: /data
survives: [kill, slow-links, power-loss, clock]
model: append-list
operations:
  read: { http: "GET /${key}", value: "${body}" }
  append: { http: "POST /${key}", body: { value: "${value}" } }
