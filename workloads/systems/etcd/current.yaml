# etcd 3.5 from Debian 13, with the corruption checks that https://etcd.io/docs/v3.5/op-guide/data_corruption/ describes.
# Clients also compact and defragment it. The workloads in current/ add faults to the default run.
extends: ./compaction.yaml
system: etcd-current
summary: etcd 3.5 with its corruption checks
image: { packages: [etcd-server, etcd-client], suite: trixie }
env:
  ETCD_EXPERIMENTAL_INITIAL_CORRUPT_CHECK: "true"
  ETCD_EXPERIMENTAL_COMPACT_HASH_CHECK_ENABLED: "true"
  ETCD_SNAPSHOT_COUNT: "500" # A short run would otherwise never take a snapshot.
ready: { http: GET /health }
# A retired node deletes its data at its next start, and joins as a new member:
# https://etcd.io/docs/v3.5/op-guide/runtime-configuration/#replace-a-failed-machine
command: |
  test -e /retired && rm -rf /data/member /retired && touch /replaced
  test -e /replaced && export ETCD_INITIAL_CLUSTER_STATE=existing
  exec etcd --name ${node} --data-dir /data \
    --listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls http://${node}:2380 \
    --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://${node}:2379 \
    --initial-cluster ${nodes.map((n) => n + "=http://" + n + ":2380")}
admin:
  retire: touch /retired
  # etcd rejects a membership change until its members have been connected for 5 s.
  replace-n3: |
    export ETCDCTL_API=3
    member() { etcdctl member list | grep //n3: | cut -d, -f1; }
    until etcdctl member remove $(member) || test -z "$(member)"; do sleep 1; done
    until etcdctl member add n3 --peer-urls http://n3:2380 || test -n "$(member)"; do sleep 1; done
