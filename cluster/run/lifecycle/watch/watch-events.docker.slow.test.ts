import { promisify } from "node:util";
import t from "tap";
import { requireDocker } from "../../../drivers/docker/testing/require-docker.ts";
import type { RunEvent, Trigger } from "../../../interfaces/run-events.ts";
import { systemFromFile } from "../../../systems/system-from-file.ts";
import { readProjectSystem } from "../../../tools/bench/compare-writes.ts";
import { bootHealthy } from "../../../tools/testing/raft-kv-cluster.ts";
import { EventSource } from "./watch-events.ts";

const docker = await requireDocker();

t.test("a failover of etcd produces each event of a node", docker, async (t) => {
  const system = systemFromFile(readProjectSystem("workloads/systems/etcd/system.yaml"));
  const { cluster, env } = await bootHealthy(`events-slow-test-${process.pid}`, system, {
    nodes: ["n1", "n2", "n3"],
    followsLogs: true,
  });
  const { control } = cluster;
  const events = new EventSource({
    triggers: [{ kind: "new leader" }],
    control,
    clock: env.clock,
    status: (node, done) => system.status(env, node, 5000, done),
    isSimulated: false,
    needsQuiet: () => false,
    onFailure: t.error.bind(t),
  });
  t.teardown(async () => {
    events.stop();
    system.endClients?.(env);
    await cluster.down();
  });
  const next = (trigger: Trigger, isWanted = (_event: RunEvent) => true) =>
    new Promise<RunEvent>((resolve) =>
      events.watch(trigger, (event) => isWanted(event) && resolve(event)),
    );

  const first = await new Promise<string>((resolve) => events.onLeader(resolve));
  const election = { kind: "log", pattern: "became leader at term \\d+" } as const;
  const failover = [election, { kind: "new leader" } as const].map((trigger) =>
    next(trigger, ({ node }) => node !== first),
  );
  await promisify(control.kill)(first);
  const [logged] = await Promise.all(failover);
  t.match(logged?.line, /raft.*became leader/);

  const expected = [
    next({ kind: "restart" }),
    // etcd prints its version in its first lines, before the start call returns.
    next({ kind: "log", pattern: "etcd Version|etcd-version" }),
    next({ kind: "ready" }),
  ];
  await promisify(control.start)(first);
  const nodes = (await Promise.all(expected)).map(({ node }) => node);
  t.same(nodes, [first, first, first]);
});
