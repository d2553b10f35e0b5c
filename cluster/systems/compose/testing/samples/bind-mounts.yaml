services:
  db1:
    image: store
    volumes:
      - ./start.sh:/start.sh
      - ./data:/seed:ro,z
      - ./not-yet:/new
      - ./data:/data # warning
      - type: bind
        source: ./cluster.key
        target: /key
        bind: { create_host_path: true }
  db2:
    image: store
    volumes:
      - ./start.sh:/file
      - ./cluster.key:/file
