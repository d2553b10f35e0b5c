import t from "tap";
import { Takeovers } from "./takeovers.ts";

const on = (node, effect = {}) => ({ targets: [node], effect });

/** Whether the wait for the first fault ends with a failover from n1 to n2. */
function endsWait(instance, ...others) {
  const seat = { name: "a", canFailOver: true, failovers: [{ from: "n1", to: "n2", at: 2 }] };
  const scope = { known: { nodes: ["n1", "n2", "n3"] }, active: { othersThan: () => others } };
  const takeovers = new Takeovers(scope, { seats: () => [seat] });
  return takeovers.hasHappened({ run: { instance }, sinceNs: 1, hit: ["a"] });
}

t.test("only a failover that an active fault has forced ends the wait", async (t) => {
  t.ok(endsWait(on("n1")));
  t.ok(endsWait(on("n3", { cut: [{ from: "n1", to: "n2" }] })));
  t.ok(endsWait(on("n3"), on("n1")));
  t.notOk(endsWait(on("n3")), "the claim would not count it as timely");
  t.notOk(endsWait(on("n2"), on("n1")), "the new leader is the target");
});
