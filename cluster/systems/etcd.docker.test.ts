import t from "tap";
import { requireDocker } from "../drivers/docker/testing/require-docker.ts";
import { runUntilVerified } from "../tools/testing/run-until-verified.ts";
import { runEtcd } from "./testing/run-etcd.ts";

// Tests unmodified etcd against its known behavior.

/** The majority keeps writing during one long partition. Few puts and a short timeout keep the isolated node's clients reading. */
const isolated = `timeout: 300ms
rate: 100/s
operations: [{ f: get, weight: 8 }, { f: put, weight: 2, value: unique, version: last-seen }]
nemesis: { faults: [{ fault: partition, shape: halves, every: 1s, for: 8s }] }`;

const docker = await requireDocker();

t.test("serializable reads of etcd are detected as stale", docker, async (t) => {
  const { verdict, sentence } = await runUntilVerified(() =>
    runEtcd(t, "serializable.yaml", isolated),
  );
  t.equal(verdict, "invalid", sentence);
  // A final read is stale too if its node has not caught up, and its writes then look lost.
  t.match(sentence, /stale read|the final read by client \d+ lacks/i);
});
