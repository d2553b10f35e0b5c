services:
  db1:
    image: store
    mem_limit: 512mb
    shm_size: 1073741824
    cpus: 1.5
    ulimits:
      nproc: 65535
      memlock: { soft: -1, hard: -1 }
      nofile:
        soft: ${FILES:-1024}
        hard: 4096
