system: program
image: none
port: 1
model: register
operations: [read, write]
client: node client.mjs
