services:
  db1:
    image: store
    scale: 3 # error
  db2:
    image: store
    deploy:
      replicas: 2 # error
