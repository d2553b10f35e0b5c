import t from "tap";
import { leaderUseOf } from "./leader-use.ts";

t.test("only selectors and the fault's declaration make an entry need the leader", async (t) => {
  for (const [fault, parameters, use] of [
    ["kill", { nodes: "primary" }, "target"],
    ["clog", { from: "follower", to: "leader" }, "target"],
    ["partition", { shape: "deafen-leader" }, "target"],
    ["partition", { shape: ["halves", "isolate-leader"] }, "lookup"],
    ["kill", { nodes: ["n1", "master"] }, "lookup"],
    ["kill", { nodes: "follower" }, "lookup"],
    ["kill", { nodes: "old-leader" }, "lookup"],
    ["transfer", { to: "n2" }, "lookup"],
    ["kill", { nodes: "follower-1" }, null],
    ["partition", { groups: [["primary"], ["replica"]] }, null],
    ["disk", { files: "leader-epoch-checkpoint" }, null],
    ["upgrade", { to: "master" }, null],
  ] as const)
    t.equal(leaderUseOf({ fault, parameters }), use, `${fault} ${JSON.stringify(parameters)}`);
});
