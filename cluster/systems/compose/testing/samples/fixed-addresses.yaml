services:
  db1:
    image: store
    networks:
      ring:
        ipv4_address: 10.99.0.1
        ipv6_address: fd00:99::2 # warning
networks:
  ring:
    enable_ipv6: true # warning
    ipam:
      driver: default
      config:
        - subnet: fd00:99::/64 # warning
        - subnet: 10.99.0.0/24
          ip_range: 10.99.0.128/25
          gateway: 10.99.0.254
          aux_addresses: # warning
            router: 10.99.0.9
