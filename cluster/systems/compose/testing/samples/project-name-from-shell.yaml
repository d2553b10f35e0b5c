# environment: COMPOSE_PROJECT_NAME=nightly
name: ignored
services:
  db1:
    image: ${COMPOSE_PROJECT_NAME}-db
