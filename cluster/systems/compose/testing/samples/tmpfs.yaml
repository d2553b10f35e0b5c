services:
  db1:
    image: store
    tmpfs: ["/run", "/scratch:size=16m,exec,uid=999"]
    volumes:
      - type: tmpfs
        target: /fast
        tmpfs: { size: 1m, mode: 01777 }
  db2:
    image: store
    tmpfs: /tmp:mode=700
