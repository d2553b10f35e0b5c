services:
  db1:
    image: store
    command: serve --name "db 1" 'a\b' c\ d "q\"r" "" --pattern "\d\n" $$(date +%s) `a b`
    entrypoint: ""
  db2:
    image: store
    entrypoint: [sh, -c]
    command:
      - |
        echo $$HOSTNAME
        exec serve
  db3:
    image: store
    command: >
      serve
      --port 1
