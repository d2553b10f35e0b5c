/** What happens in each situation, for `whitewater explain` and the manual. A word in capitals stands for a name. */
export const situationMeanings: Readonly<Record<string, string>> = {
  "leader-cut-off-from-peers":
    "The leader is cut off from all nodes except the routers, which are the `entry` nodes of another role. A leader may rightly stay in office if it has routers or holds a Kubernetes lease. In those cases, Whitewater then kills the leader to force a failover. Every default run of a cluster has this situation, if it applies.",
  "load-ends-during-fault":
    "The load ends while a node is isolated, so that node must catch up without any further writes. Without `partition` in `survives`, or with a single node, a node is killed instead. In an application, calls are refused. Every default run of a cluster has this situation, unless you pass `--duration`.",
  "lock-holder-loses-its-node":
    "The first node is paused for 8 s while one of its clients holds a lock. If `survives` lacks `pause`, the node is isolated instead. Every default run of a cluster with a lock model has this situation.",
  "bare-quorum":
    "A follower is killed, and the remaining minimum quorum must acknowledge a write. This exposes a replica that responds to requests although it has stopped following its leader.",
  "bare-quorum-after-restart":
    "The follower that `bare-quorum` killed returns, and another node is isolated. The new minimum quorum must acknowledge a write.",
  "leader-isolated":
    "The leader is cut off from all other nodes, including the routers. This situation is optional for a system with routers or Kubernetes leader labels. Other systems get this fault in every run.",
  "leader-loses-ROLE":
    "The leader is cut off only from the nodes of this role, such as its coordination service.",
  "leader-loses-one-peer": "The leader is cut off from one of its peers.",
  "leader-loses-one-direction": "The leader can send messages but not receive any, or the reverse.",
  "failover-on-slow-links": "The leader is killed while all links are slow.",
  "old-leader-messages-arrive-late":
    "The leader's messages are held back until another node has taken over. This needs `slow-links` in `survives`.",
  "new-leader-fails": "The new leader is killed while the old one rejoins.",
  "lagging-follower-returns":
    "A follower misses some writes, and returns just as the leader is killed.",
  "old-leader-is-left":
    "The old leader restarts in isolation and rejoins. All its peers then restart, so that it may lead again.",
  "lagging-follower-is-left":
    "A follower misses some writes, and returns while all its peers are down.",
  "restart-interrupted": "A node is killed again within 0.3 s of its restart.",
  "restart-without-one-node":
    "A follower is isolated while all its peers restart and serve writes.",
  "restart-on-slow-links": "All nodes restart while their links are slow.",
  "start-without-ROLE":
    "One node of each other role starts while this role is down. In an application, the callers of this service restart while it is down.",
  "dns-KIND":
    "A node restarts while DNS lookups fail with `nxdomain` or a `timeout`. This needs `dns` in `survives`.",

  "start-STORE-without-SERVICE":
    "A data store of an application restarts gracefully while a service in its `depends_on` is down.",
  "all-start-at-once": "All services of an application restart at the same time.",
  "SERVICE-restarts-without-dns":
    "A service restarts while DNS fails. This needs `dns` in `survives`, and a pass does not require it.",
  "SERVICE-moves":
    "A service restarts with a new IP address. This needs `new-address` in `survives`.",

  "leader-loses-api-server":
    "On Kubernetes, the leader of a cluster is cut off from the API server for 3 to 4 s longer than a failover takes. This needs `partition` in `survives`.",
  "pods-lose-api-server":
    "On Kubernetes, all pods of an application or a single node are cut off from the API server for 3 s. This needs `partition` in `survives`.",
  "leader-pod-deleted":
    "On Kubernetes, the pod of the leader or of a single node is deleted. This needs `kill` in `survives`.",
  "ROLE-pod-deleted":
    "On Kubernetes, the only pod of an application's role is deleted. This needs `kill` in `survives`.",
  "pod-evicted": "On Kubernetes, a random pod is evicted. This needs `kill` in `survives`.",
  "rollout-of-ROLE":
    "On Kubernetes, the pods of a role with several pods are replaced in turn. This needs `kill` in `survives`.",

  "deposed-leader-gets-only-reads":
    "In a search, the leader is isolated until another node has taken over and acknowledged a write. Clients keep sending reads to the old leader.",
  "writers-wait-for-deposed-leader":
    "In a search, the leader is isolated until another node has taken over. Clients with long timeouts wait for their writes until the old leader has rejoined.",
  "damaged-node-leads":
    "In a search, a bit is flipped in the files of a follower. Whitewater then tries to make that node the leader.",
  "removed-node-meets-lagging-node":
    "In a search, an isolated follower misses the removal of another node. It then rejoins while the leader is isolated, and may still count the removed node towards its quorum.",
  "leader-keeps-only-the-joining-node":
    "In a search, the leader is cut off from its old peers while a spare node joins. The leader and the spare must not form a second quorum.",
  "COMMAND-arrives-late":
    "In a search, the messages that the leader sends for an admin command reach a follower only after the leader has given up.",

  "long-isolation": "A node of a Maelstrom program is isolated for 10 to 20 s.",
  "node-loses-one-peer": "A node of a Maelstrom program is cut off from one of its peers.",
  "isolation-moves": "A node of a Maelstrom program is isolated, and then another one instead.",
  "isolated-node-restarts": "A node of a Maelstrom program is killed while it is isolated.",
  "lagging-node-is-left":
    "A node of a Maelstrom program misses some writes, and returns while all its peers are down.",
};
