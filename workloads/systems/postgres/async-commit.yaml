# PostgreSQL acknowledges a commit before it has written its log. A crash takes the commits of up to the last 0.6 s.
extends: ./known/postgres-15.yaml
summary: PostgreSQL with synchronous_commit=off
env: { OPTIONS: -c synchronous_commit=off }
survives: [pause, partition, lose-messages, slow-links]
