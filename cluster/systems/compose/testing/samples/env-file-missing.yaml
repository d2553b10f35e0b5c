services:
  db1:
    image: store
    env_file: absent.env # error
