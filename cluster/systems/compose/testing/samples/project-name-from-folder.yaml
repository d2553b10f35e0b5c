version: "3.8"
services:
  db1:
    image: store
    container_name: ${COMPOSE_PROJECT_NAME}-first
