services:
  db1:
    image: store
    container_name: store-1
    hostname: one.example
    dns_search: [example]
    networks:
      back:
        aliases: [first]
      front:
  proxy:
    image: proxy
    networks: [front]
  db2:
    image: store
    networks: [back]
networks: # warning
  front:
    driver: bridge
    name: public
  back:
    internal: true
    ipam:
      config:
        - subnet: 10.98.0.0/24 # warning
