services:
  db1:
    image: store
    depends_on: [nowhere] # warning
