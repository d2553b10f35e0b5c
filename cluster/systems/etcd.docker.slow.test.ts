import t from "tap";
import { requireDocker } from "../drivers/docker/testing/require-docker.ts";
import { runUntilVerified } from "../tools/testing/run-until-verified.ts";
import { runEtcd } from "./testing/run-etcd.ts";

/** Followers are cut off while a node is killed. */
const mixed = `timeout: 1s
operations: [{ f: get, weight: 3 }, { f: put, weight: 2, value: unique, version: last-seen }]
nemesis:
  overlap: true
  faults:
    - { fault: partition, shape: halves, every: 4s, for: 3s }
    - { fault: kill, nodes: random, every: 7s, for: 4s }`;

t.test(
  "linearizable reads of etcd are valid while nodes are partitioned and killed",
  await requireDocker(),
  async (t) => {
    const { verdict, sentence } = await runUntilVerified(() => runEtcd(t, "system.yaml", mixed));
    t.equal(verdict, "valid", sentence);
  },
);
