name: My-Store_${TAG}
services:
  db1:
    image: ${COMPOSE_PROJECT_NAME}-base
    hostname: ${COMPOSE_PROJECT_NAME}
  base:
    build: ./image
