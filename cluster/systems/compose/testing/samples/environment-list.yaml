# environment: FROM_SHELL=shell
services:
  db1:
    image: store
    environment:
      - PLAIN=a b
      - EQUALS=a=b=c
      - EMPTY=
      - QUOTES="kept"
      - FROM_SHELL
      - FROM_DOTENV
      - NOT_SET_ANYWHERE
      - TWICE=1
      - TWICE=2
      - discovery.type=zen
