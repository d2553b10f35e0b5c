extends: ../../../../../../workloads/systems/mongodb/system.yaml
summary: a MongoDB replica set, with the default concerns of 4.2
image: { conda: [mongodb=4.2.6] }
# Before 4.4, a transaction cannot create a collection.
setup: |
  mongo --quiet --eval 'rs.initiate({ _id: "own", members: ${JSON.stringify(nodes.map((host, _id) => ({ _id, host })))},
    settings: { electionTimeoutMillis: 2000, heartbeatIntervalMillis: 500 } })'
  mongo --quiet --host own/${nodes} own --eval 'db.lists.exists() || assert.commandWorked(db.createCollection("lists"))'
survives: [kill, pause, partition, lose-messages, slow-links]
client: { command: python3 ../../../../../../workloads/systems/mongodb/client.py local 1 }
