# environment: SHADOWED=shell
services:
  db1:
    image: store
    env_file:
      - path: raw.env
        format: raw
      - path: absent.env
        required: ${NEEDED:-false}
