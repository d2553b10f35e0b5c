services:
  db1:
    image: store
    restart: unless-stopped
  db2:
    image: store
    restart: on-failure:3 # warning
  db3: # warning
    image: store
  setup:
    image: setup
    restart: on-failure
  once:
    image: once
    restart: "no" # warning
  proxy:
    image: proxy
    restart: always
