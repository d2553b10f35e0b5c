include:
  - included.yaml
services:
  db1:
    image: store
    depends_on: [coordinator]
