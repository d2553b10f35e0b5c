import t from "tap";
import type { Control, Done } from "../../cluster/interfaces/control.ts";
import type { Instance, Observation } from "../fault.ts";
import { createFakeCluster } from "../testing/fake-cluster.ts";
import { partOf } from "./shared/engine-states.ts";
import { fault } from "./upgrade.ts";

function upgradeOf(detail: Observation, targets = ["n1", "n2"]): Instance {
  return { targets, detail, effect: { upgraded: targets } };
}

function setUp(change: (control: Control) => Partial<Control> = () => ({})) {
  const cluster = createFakeCluster();
  const context = { ...cluster, control: { ...cluster.control, ...change(cluster.control) } };
  /** Returns the error's message, or the driver calls. */
  const run = (action: "inject" | "heal", instance: Instance): string => {
    const from = cluster.calls.length;
    let result = "unfinished";
    const done: Done = (error) => {
      result = error?.message ?? cluster.calls.slice(from).join(", ");
    };
    fault[action](context, instance, done);
    cluster.clock.run(30_000);
    return result;
  };
  return { cluster, run };
}

const move = (node: string, to: string) => `terminate ${node}, select ${node} ${to}, start ${node}`;

t.test("nodes move one at a time, and go back to the version that they had", async (t) => {
  const { run } = setUp();
  const lasting = upgradeOf({ to: "v2", rollback: false }, ["n1"]);
  run("inject", lasting);
  t.notMatch(run("heal", lasting), /terminate|initial/);
  t.equal(run("inject", upgradeOf({ to: "v2" }, ["n1"])), "", "it already runs that version");

  const instance = upgradeOf({ to: "v3" });
  t.equal(run("inject", instance), `${move("n1", "v3")}, ${move("n2", "v3")}`);
  t.equal(run("heal", instance), `${move("n2", "initial")}, ${move("n1", "v2")}`);
  t.equal(run("heal", instance), "");
});

t.test(
  "the upgrade stops at a node that is not ready, and only that node is rolled back",
  async (t) => {
    const { run, cluster } = setUp((control) => ({
      isReady: (node, done) =>
        partOf(control, "versions").probe(node, (_, state) => done(state?.version === "initial")),
    }));
    const instance = upgradeOf({});
    t.equal(
      run("inject", instance),
      "n1 was not ready within timeouts.restart (2s) on the version next",
    );
    t.equal(run("heal", instance), move("n1", "initial"));
    t.notMatch(cluster.calls.join(), /n2/);
  },
);

t.test("a crash on the new version ends the wait", async (t) => {
  const { run } = setUp((control) => {
    const versions = partOf(control, "versions");
    const probe: typeof versions.probe = (node, done) =>
      versions.probe(node, (error, state) =>
        done(error, state && { ...state, hasCrashed: state.version === "next" }),
      );
    return { versions: { ...versions, probe } };
  });
  t.equal(run("inject", upgradeOf({})), "n1 crashed on the version next");
});
