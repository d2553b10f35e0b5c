import t from "tap";
import type { Json, NodeEnv } from "../../../interfaces/node-env.ts";
import { machineRules } from "../versioned-store/machine-rules.ts";
import { createKvMachine } from "../versioned-store/state-machine.ts";
import { Replica } from "./replica.ts";
import { replicaRules } from "./rules.ts";
import { StampedStore } from "./stamped-store.ts";
import type { Frame, View } from "./view.ts";

const ignore = (): void => undefined;

/** Restarts n3 with 100 operations on its disk, from the primary that took over in view 5. */
function restart(): { replica: Replica; receive: (from: string, frame: Frame) => void } {
  let receive: (from: string, frame: Json) => void = ignore;
  const env = {
    node: "n3",
    clock: { now: () => 0, setTimer: ignore },
    disk: { replace: ignore },
    network: {
      send: ignore,
      onFrame: (handler: typeof receive) => {
        receive = handler;
      },
    },
    trace: ignore,
    log: ignore,
    reach: ignore,
  } as unknown as NodeEnv;
  const machine = new StampedStore(createKvMachine(machineRules));
  const setup = { nodes: ["n1", "n2", "n3"], rules: replicaRules, machine };
  const state = { since: 5, index: 100, text: machine.snapshot() };
  return { replica: new Replica(env, setup, { state, operations: [] }), receive };
}

t.test("a late view from the arbiter does not let an old state replace a newer one", async (t) => {
  const { replica, receive } = restart();
  const view: View = { number: 3, primary: "n2", backup: null, since: 3 };
  const state = new StampedStore(createKvMachine(machineRules)).snapshot();

  receive("n1", { type: "view", view });
  receive("n2", { type: "state", view, index: 40, state });

  t.equal(replica.executed, 100);
});

t.test("a restarted primary does not mistake an old view for the one it proposed", async (t) => {
  const { replica, receive } = restart();
  const learn = (number: number, backup: string | null, since: number): void =>
    receive("n1", { type: "view", view: { number, primary: "n3", backup, since } });

  learn(5, null, 5);
  learn(6, "n2", 5);
  t.equal(replica.role, "follower", "its backup may have operations that its disk lost");

  learn(7, null, 7);
  t.equal(replica.role, "leader");
});
