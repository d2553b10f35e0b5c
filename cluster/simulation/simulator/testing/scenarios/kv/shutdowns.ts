import type { NodeName } from "../../../../../interfaces/node-env.ts";
import { system } from "../../../../built-in/raft-kv/system.ts";
import { type Scenario, scenario } from "../scenario.ts";
import type { KvLab } from "./kv-lab.ts";
import { openKv } from "./kv-raft.ts";

const open = (seed: number): KvLab => openKv({ servers: 3 }, seed);

/**
 * From lab 4A: every server stops while calls are in flight. Here, a node is a separate process that cannot respond once it is
 * gone, so it is the clients' calls that must return. The counter is the version of a key.
 */
export const shutdowns: readonly Scenario[] = [
  scenario("4A Shutdown", open, (lab) => {
    lab.get(lab.openClient(), "counter");
    stopDuringCalls(lab);
  }),
  scenario("4A RestartSubmit", open, (lab) => {
    const client = lab.openClient();
    const increment = (version: number): void => {
      const result = lab.put(client, "counter", `${version + 1}`, version);
      if (result !== "ok") lab.fail(`increment ${version + 1} returned ${result}`);
      expectAll(lab);
    };
    for (let version = 0; version < 100; version++) increment(version);
    lab.restartAll(1000);
    increment(100);
    stopDuringCalls(lab);
    lab.start(...lab.nodes);
    increment(101);
    lab.expect(client, "counter", "102", 102);
    lab.checkHistory();
  }),
];

/**
 * Starts a hundred calls that change nothing, and soon stops all servers. Each call must end within 11 s. The original test
 * waits 20 ms before it stops the servers, but here all calls would have completed by then.
 */
function stopDuringCalls(lab: KvLab): void {
  let pending = 100;
  for (let count = 0; count < 100; count++) {
    const client = lab.openClient({ timeoutMs: 10_000 });
    client.call({ f: "put", key: "none", value: { value: "", version: 1 } }, () => {
      pending -= 1;
    });
  }
  lab.run(lab.rng.int(2, 8));
  lab.kill(...lab.nodes);
  if (!lab.until(() => pending === 0, 11_000))
    lab.fail(`${pending} calls did not return within 11 s`);
}

/** Checks that all nodes have applied the same number of entries. */
function expectAll(lab: KvLab): void {
  const applied = new Map<NodeName, number>();
  const agree = (): boolean => {
    for (const node of lab.nodes) {
      system.status(lab.world.clientEnv, node, 500, (probe) => {
        if (probe.kind === "answers") applied.set(node, probe.status.lastApplied ?? 0);
      });
    }
    return applied.size === lab.nodes.length && new Set(applied.values()).size === 1;
  };
  if (!lab.until(agree, 10_000))
    lab.fail(`the nodes disagree: ${[...applied.values()].join(", ")}`);
}
