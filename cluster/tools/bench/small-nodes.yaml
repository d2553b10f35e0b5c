system: small-nodes
summary: Independent Redis servers, which start in milliseconds.
image: { packages: [redis-server, redis-sentinel] }
command: redis-server --protected-mode no
port: 6379
model: register
operations:
  read: { tcp: "GET ${key}", ok: "${true}" }
