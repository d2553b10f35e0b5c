services:
  db1:
    image: store:${UNSET_TAG} # error
  db2:
    image: store:${UNSET_TAG} # error
