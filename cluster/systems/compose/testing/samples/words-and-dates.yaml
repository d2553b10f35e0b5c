services:
  db1:
    image: store
    environment:
      A: yes
      B: True
      C: off
      D: ""
      E: "null"
      QUOTED_DATE: "2020-01-01"
      DATE: 2020-01-01 # warning
      FOLDED: >-
        one
        two
      BLOCK: |
        one
        two
