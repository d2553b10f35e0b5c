services:
  db1:
    image: own
    build:
      context: ./image
      dockerfile: Other.Dockerfile
      target: release
      args: [MODE=fast, TAG, NOT_SET_ANYWHERE]
      network: none
  db2:
    image: own:latest
  db3:
    platform: linux/amd64
    build:
      dockerfile_inline: |
        FROM store:${TAG}
        RUN echo $$PATH
      cache_from: [own] # warning
      secrets: [key, { source: token, target: npm }]
      additional_contexts:
        seed: ./data
        base: docker-image://store:1
secrets:
  key:
    file: ./cluster.key
  token:
    environment: FROM_DOTENV
