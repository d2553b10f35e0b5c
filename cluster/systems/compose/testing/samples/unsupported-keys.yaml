services:
  db1:
    image: store
    privileged: true # error
    pid: host # error
  db2:
    image: store
    privileged: ${P:-true} # error
    volumes_from: [db1] # error
