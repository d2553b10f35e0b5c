x-node: &node
  image: store:1
  environment: &env
    MODE: cluster
    SIZE: 3
  ports: ["7000"] # warning
x-limits: &limits
  image: other
  mem_limit: 64m
services:
  db1:
    <<: *node
  db2:
    hostname: second
    environment:
      <<: *env
      SIZE: 5
    <<: [*node, *limits]
