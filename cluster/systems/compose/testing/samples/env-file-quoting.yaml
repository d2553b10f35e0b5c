services:
  db1:
    image: store
    env_file: quoting.env
  db2:
    image: store
    env_file: windows.env
