services:
  db1:
    image: store
    command: serve ${UNSET_TOKEN:?set a token} # error
