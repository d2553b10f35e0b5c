services:
  db1:
    image: store
    comand: serve # error
volume: # warning
  data:
