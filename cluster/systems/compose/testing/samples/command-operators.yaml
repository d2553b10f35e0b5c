services:
  db1:
    image: store
    command: serve --port 1 > /log
  db2:
    image: store
    command: sh -c "a && b" && c
  db3:
    image: store
    command: serve 2>/dev/null
    entrypoint: run; other
