# The promises: the client and its subscriptions follow the master, and WATCH guards a transaction on a leased client.
# https://github.com/redis/node-redis/blob/master/docs/sentinel.md
# A failover may lose writes and messages, and no check counts those.
system: node-redis
summary: node-redis 6.4.0 as a client of Redis with Sentinel
compose: ./compose.yaml
entry: api:8080
rate: 30/s
services: { redis1: { survives: [kill] }, redis2: { survives: [kill] }, sentinel: { survives: [kill] } }
operations:
  # Under WATCH, reads the length of a list and appends that number.
  append: { args: { ref: unique }, http: "POST /append/${value.ref}", weight: 3 }
  # Succeeds when the application's own subscription gets the message.
  publish: { args: { ref: unique }, http: "POST /publish/${value.ref}" }
check:
  - name: each entry is at the index that its transaction read
    in: sentinel
    run: |
      master=$(redis-cli sentinel get-master-addr-by-name main | head -1)
      redis-cli -h "$master" lrange list 0 -1 | awk 'NF && $1 != NR - 1 { print "index", NR - 1, "holds", $0 }'
    expect: empty
timeouts: { drain: 2s, recovery: 20s }
