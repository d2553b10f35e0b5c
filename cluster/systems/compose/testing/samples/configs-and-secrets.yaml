services:
  db1:
    image: store
    configs:
      - script
      - { source: inline, target: /etc/store.conf }
      - { source: inline, target: /bin/run, mode: 0755 }
      - { source: inline, target: relative, mode: "0440", uid: "999", gid: "998" }
    secrets:
      - key
      - { source: token, target: renamed, mode: 0o400, uid: "999" }
      - { source: key, target: /etc/key }
configs:
  script:
    file: ./start.sh
  inline:
    content: |
      tag ${TAG} costs $$5
secrets:
  key:
    file: ./cluster.key
  token:
    environment: FROM_DOTENV
