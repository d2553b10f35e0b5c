services:
  db1:
    image: store
    secrets: [key] # error
secrets:
  key:
    external: true # warning
