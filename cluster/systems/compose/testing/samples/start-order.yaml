services:
  db1:
    image: store
    links: ["coordinator:zk", setup]
    depends_on:
      setup:
        condition: service_completed_successfully
      cache:
        condition: service_healthy
        required: false
  coordinator:
    image: coordinator
  setup:
    image: setup
  cache:
    image: cache
