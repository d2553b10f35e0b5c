services:
  db1:
    image: store
    volumes:
      - data:/data/
      - certs:/certs:ro
      - cache:/cache:nocopy
      - /anonymous
      - type: volume
        source: cache
        target: /empty
        volume: { nocopy: true }
      - type: volume
        source: data
        target: /logs
        volume:
          subpath: logs # warning
volumes:
  data:
    driver: local
  certs:
    external: true # warning
  cache:
    driver_opts: # warning
      type: tmpfs
