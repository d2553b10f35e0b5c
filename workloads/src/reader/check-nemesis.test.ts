import t from "tap";
import { checkNemesis } from "./check-nemesis.ts";

t.test("an admin command must be defined in the system file", async (t) => {
  const messages = (order: unknown): string[] => {
    const faults = [{ fault: "admin", order, for: "3s" }];
    const context = { nodes: ["n1"], faults: new Map(), durationMs: undefined };
    const orders = ["promote", "remove"];
    return [...checkNemesis({ faults }, { ...context, orders })].map(({ message }) => message);
  };
  t.same(messages("promote"), []);
  t.same(messages(["promote", "remove"]), []);
  t.match(messages("promot"), [/expected one of promote, remove, got "promot"; did you mean/]);
});

t.test("a partition needs a shape, or groups of existing nodes", async (t) => {
  const messages = (given: object): string[] => {
    const faults = [{ fault: "partition", for: "3s", ...given }];
    const context = { nodes: ["n1", "n2", "n3"], faults: new Map(), durationMs: undefined };
    return [...checkNemesis({ faults }, context)].map(({ message }) => message);
  };
  t.same(messages({ groups: [["n1"], ["n2", "n3"]] }), []);
  t.same(messages({ shape: "halves" }), []);
  t.match(messages({}), [/^missing key shape/]);
  t.match(messages({ shape: "halves", groups: [["n1"], ["n2"]] }), [/got both/]);
  t.match(messages({ groups: [["n1"], ["n2", "n9"]] }), [/expected one of n1, n2, n3, got "n9"/]);
});

t.test("only a fault on the leader in a sequential schedule waits for a failover", async (t) => {
  const messages = (schedule: object, given: object): string[] => {
    const faults = [{ fault: "pause", for: "3s", ...given }];
    const context = { nodes: ["n1", "n2"], faults: new Map(), durationMs: undefined };
    return [...checkNemesis({ ...schedule, faults }, context)].map(({ message }) => message);
  };
  const sequential = true;
  t.same(messages({ sequential }, { nodes: "leader", until: "failover" }), []);
  t.same(messages({}, { nodes: "leader", until: "failover" }), ["until: needs sequential: true"]);
  t.match(messages({ sequential }, { until: "failover" }), [/^until: only a fault on the leader/]);
  t.match(messages({ sequential }, { every: "5s" }), [/^every: a sequential schedule/]);
  t.match(messages({ sequential, overlap: true }, {}), [
    /^overlap: with `sequential`, needs `episodes`/,
  ]);
});

t.test("an upgrade must name a version of the system file", async (t) => {
  const context = { nodes: ["n1"], faults: new Map(), durationMs: undefined };
  const messages = (written: object): string[] =>
    [...checkNemesis(written, { ...context, versions: ["v2", "initial"] })].map(
      (one) => one.message,
    );
  const upgrade = { fault: "upgrade", nodes: "all", for: "3s" };
  t.same(messages({ faults: [{ ...upgrade, to: ["v2", "initial"] }] }), []);
  t.same(messages({ faults: [{ ...upgrade, fault: "limit-memory", to: "50%" }] }), []);
  t.match(messages({ faults: [{ ...upgrade, to: "v3" }] }), [/one of v2, initial, got "v3"/]);
  t.match(messages({ faults: [upgrade] }), [/^missing key to/]);
  const instance = { targets: ["n1"], detail: { to: "v3" } };
  const step = { at: "1s", action: "inject", id: "a", fault: "upgrade", instance };
  t.match(messages({ script: [step] }), [/got "v3"/]);
});
