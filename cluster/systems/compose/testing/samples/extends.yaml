services:
  db1:
    image: store
  db2:
    extends: db1
