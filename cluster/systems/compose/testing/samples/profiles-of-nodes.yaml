# profiles: cluster
services:
  db1:
    image: store
    profiles: [cluster]
  coordinator:
    image: coordinator
    profiles: [tools, cluster]
  always:
    image: proxy
    profiles: []
  debug:
    image: debug
    profiles: [debug]
