services:
  db1:
    image: store
    depends_on: [db2] # error
  db2:
    image: store
    links: [db1] # error
