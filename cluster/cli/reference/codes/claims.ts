/** When each claim holds and when a run needs it, by its id. A word in capitals stands for a name. */
export const claimMeanings: Readonly<Record<string, string>> = {
  check: "Some check reached a verdict.",
  "check/NAME": "The check passed. Required.",
  "check/NAME/PART":
    "The history has operations that exercise this part of the check, such as a retried write for the part `retries`. Optional, except for `check/convergence/replicas-agree` if clients send requests to several nodes.",
  "check/assertions/KIND:MESSAGE": "The assertion was reached, and it held. Optional.",
  "check/results":
    "No check examines the results of some operations, so the claim is excluded. If the system file has neither a `model` nor any check of results, the claim is required instead, and the run is `vacuous`.",
  "check/NAME/behind-entry":
    "Clients read only through the `entry` nodes, so no check can see whether the replicas behind them agree. Excluded.",
  "check/suite/responses":
    "A test suite's lost writes and wrong responses go unnoticed, unless a command in `check` detects them. Excluded.",
  "check/suite/deleted":
    "No check examines data that a test suite deletes or overwrites. Excluded.",
  "check/trials":
    "The exploration has tested enough, and has no finding and no undecided result. Required. It has not tested enough if it tested no race and no fault, or if none of the file's `stores` got a call other than a login or a ping. Without `--sample`, each write must also succeed at least once, and each pair of requests and each write's faults need their first round of trials.",
  "check/trials/all-operations": "The reads showed an effect of every write. Optional.",
  "check/trials/all-pairs":
    "Every pair of requests was tested, with all its forced orders. Optional.",
  "check/trials/all-calls": "Every fault was tested at every call. Optional.",
  "check/trials/all-reads": "Every read could be compared with its controls. Optional.",

  complete: "The run was not interrupted, and every fault was healed. Required.",
  "complete/service":
    "Whitewater checked that the system still served requests at the end. Required.",
  "complete/scope/NUMBER": "The run does not test the code that the claim names. Excluded.",

  load: "At least as many writes succeeded as `okAtLeast` of the `stats` check requires. If the clients sent reads, at least one read succeeded. Required.",
  "load/keys":
    "No key was unavailable for the whole run. Required on real clusters. The claim fails if at least 10 requests for such keys failed while no fault was active, and either a shard served nothing or the failures outlasted the limit of the `recovery` check.",
  "load/phase:NAME": "This phase of the workload ran to its end. Required.",
  "load/group:NAME": "A request of this group of clients was served. Required.",
  "load/operation/NAME":
    "The operation was served: it succeeded, or got an expected rejection such as a version conflict. Required for custom operations. For others, it becomes required if a real cluster keeps failing or rejecting the operation, for example in 10 or more attempts while no fault is active.",
  "load/shard:NAME": "The shard served a request. Required if the schedule names the shard.",
  "load/rate":
    "The clients sent at least half of the operations that `rate` specifies. Required if the workload has a `service` check.",
  "load/contention": "Two served writes overlapped on one object. Optional.",

  "fault/KIND":
    "A fault of this kind took effect while clients sent requests, and none was injected without effect. Required, unless the schedule uses `swarm`. In a sequential schedule, it is also optional for faults that disturb the clients' own traffic.",
  "fault/KIND/skipped":
    "Whitewater left out a fault of this kind, although another one ran. The claim gives the reason.",
  "fault/KIND/role:NAME":
    "A fault of this kind took effect on the role that the schedule names. Required, unless the fault has `unless: unavailable`.",
  "fault/KIND/zone:NAME":
    "A fault of this kind took effect on the zone that the schedule names. Required, unless the fault has `unless: unavailable`.",
  "fault/KIND/call:NAME":
    "A fault took effect at the call that the schedule names. Required, unless the fault is `optional` or the schedule uses `swarm`.",
  "fault/KIND/edge:ROUTE":
    "A fault of this kind took effect on the calls from one service to another, such as `api → redis`. Required if the schedule names these calls.",
  "fault/edge:ROUTE":
    "Some fault took effect on the calls from one service to another, such as `api → redis`. Required if the schedule names these calls. The default run also requires it for calls to a service that was idle throughout the warm-up.",
  "fault/kill/service:NAME":
    "The service was not killed. If its data must survive a kill, set `survives: [kill]`.",
  "fault/timeout/edge:ROUTE":
    "The caller never timed out while its calls were delayed. If it has a timeout, set `timeouts.call` to it.",
  "fault/role:NAME": "Some fault took effect on this role. Optional.",
  "fault/service:NAME": "Some fault took effect on this service. Optional.",
  "fault/until":
    "Every event that a script waits for came. The claim is listed only if one did not. Required, unless the step has `optional: true`.",
  "fault/pods/any": "On Kubernetes, some fault took effect on a pod. Required.",
  "fault/admin/command:NAME": "An admin command with `mayFail` succeeded at least once. Optional.",
  "fault/membership/join": "A node joined the cluster at least once. Optional.",
  "fault/all-nodes/restart":
    "The system file has `restartAll: false`, so the run says nothing about a restart of all nodes at once. Excluded.",
  "fault/schedule/whole":
    "Every fault of a sequential schedule was injected. Required if the load ended because the system did not recover in time, or because the `duration` of an application's run expired.",

  "situation/NAME":
    "All faults of the situation took effect while clients sent writes. Required, unless its faults target the calls between two services, they have the key `optional` or `unless`, or your `duration` may end the run before the situation starts.",
  "situation/episodes":
    "All faults of at least one fault sequence of a search took effect while clients sent writes. Required.",
  "situation/last-write":
    "Objects whose writes a fault had interrupted served one more write afterwards. Optional.",
  "state/NAME":
    "A node reached this declared state. No single run requires it, but some run of a campaign must reach it.",

  failover:
    "Another node took over, and acknowledged a write before the old leader was back. Required if the schedule waits for a failover.",
  "failover/shard:NAME": "The same as `failover`, for one shard.",
  recovery:
    "While enough nodes were up and connected, no outage of the system or of a shard exceeded the time limit. If the system lost its quorum, a request succeeded after the quorum was back. The claim does not say that every single node recovered. Required with the `recovery` check, except in the simulator.",
  "recovery/shard:NAME":
    "The shard served requests, and its outages stayed within the limit. Optional, unless the shard had a longer outage.",
  "recovery/peers":
    "After each DNS failure and each change of a node's IP address, every node served a write again without being restarted. Required if a node kept failing writes.",
  "recovery/shards":
    "Whitewater could not measure the availability of each shard, because the file declares no shards or the responses do not name their `shard`. Optional.",
  "recovery/return":
    "The workload has no `recovery` check, and the system did not serve requests again after a fault. The claim is listed only in that case, and is then required.",
  "recovery/rejoin": "The nodes whose files were damaged served requests again. Optional.",
  "read-back":
    "The reads at the end of the run succeeded. On a real cluster, they must also cover every key for which the model has such a final read. Required.",
  durability:
    "Earlier writes were read after a power loss that discarded unsynced data. Required if the schedule has a power loss.",
  damage:
    "A bit was flipped in the files of a node. Required in those runs of a search that test damaged files, and optional in a replay.",
  "damage/leader":
    "The node with the flipped bit became the leader, and was still the leader when the load ended. Optional.",
};
