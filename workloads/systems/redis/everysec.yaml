# One Redis server that syncs its log once a second, which is the default. A power loss takes the writes since the last sync.
extends: ./known/redis-7.0.15.yaml
summary: one Redis server with appendfsync everysec
nodes: 1
env: { APPENDFSYNC: everysec }
command: |
  mkdir -p /data
  exec redis-server --protected-mode no --dir /data --appendonly yes --appendfsync $APPENDFSYNC
setup: redis-cli ping
