x-node: &node
  image: store
  user: "1000"
services:
  db1:
    image: store
    command: !reset null
    dns_search: !reset []
    environment:
      KEPT: here
      GONE: !reset null
  db2:
    <<: *node
    user: !override "1001"
    working_dir: !override /srv
