import t from "tap";
import type { MemberPlan } from "../../cluster/interfaces/container.ts";
import type { MemberControl } from "../../cluster/interfaces/members.ts";
import { oneGroup } from "../../cluster/interfaces/topology.ts";
import { createRng } from "../../cluster/interfaces/utilities/rng.ts";
import { Nemesis } from "../actor/nemesis.ts";
import { scriptOf } from "../plan/format-schedule.ts";
import type { NemesisSpec } from "../plan/nemesis-spec.ts";
import { faults } from "../testing/begin-run.ts";
import { createFakeCluster } from "../testing/fake-cluster.ts";
import { Roster } from "./roster.ts";

const original = ["n1", "n2", "n3"];
const topology = { ...oneGroup(original), spares: ["n4"] };

/** `split`: only the node that gets a `leave` applies it. `late`: a `leave` times out, and applies 20 s later. */
/** `hanging`: a `leave` takes 6 s. */
type Store = "hanging" | "correct" | "refusing" | "split" | "late" | "blind";

function run(store: Store, spec: Partial<NemesisSpec>) {
  const cluster = createFakeCluster();
  const { clock, calls } = cluster;
  const lists = new Map([...original, "n4"].map((node) => [node, new Set(original)]));
  const mayExit = new Set<string>();
  const members: MemberControl = {
    planOf: () => ({ members: {}, joinCommand: {} }) as unknown as MemberPlan,
    run(command, { node }, on, done) {
      calls.push(`${command} ${node} on ${on}`);
      const apply = (): void => {
        for (const [one, list] of lists)
          if (store !== "split" || one === on) list[command === "join" ? "add" : "delete"](node);
      };
      if (store !== "refusing") clock.setTimer(store === "late" ? 20_000 : 1, apply);
      const fails = store === "refusing" || store === "late";
      clock.setTimer(store === "hanging" ? 6000 : 50, () =>
        done(fails ? new Error("not now") : null),
      );
    },
    list(_move, on, done) {
      const listed = [...(lists.get(on) ?? [])].filter((one) => store !== "blind" || one !== "n3");
      clock.setTimer(10, () => done(null, listed));
    },
    allowExit: (node, isAllowed) => mayExit[isAllowed ? "add" : "delete"](node),
    renew({ node }, done) {
      calls.push(`renew ${node}`);
      done(null);
    },
  };
  const roster = new Roster(original, topology);
  const nemesis = new Nemesis({
    ...{ ...cluster, topology, roster, faults, rng: createRng(1), onProgress: null },
    spec: { quiet: { firstMs: 1000, lastMs: 2000 }, overlap: true, faults: [], ...spec },
    durationMs: 60_000,
    control: { ...cluster.control, nodes: original, members },
    record: () => undefined,
  });
  let isStopped = false;
  clock.run(60_000);
  nemesis.stop(() => {
    isStopped = true;
  });
  clock.run(200_000);
  t.ok(isStopped);
  const inside = roster.isChanging ? "unknown" : roster.membersLike(original).join(" ");
  return { records: nemesis.records(), calls: calls.join(", "), inside, mayExit: [...mayExit] };
}

const at = (atMs: number, fault: string, parameters: Record<string, string>, forMs = 1) => ({
  fault,
  parameters,
  forMs: { from: forMs, to: forMs },
  atMs,
});
const change = (atMs: number, as: string, nodes?: string) =>
  at(atMs, "membership", { via: "n1", as, ...(nodes && { nodes }) });
const isolateFirst = at(2000, "partition", { shape: "isolate", nodes: "n1" }, 20_000);

t.test("a change is not undone, and stops at what the system needs", async (t) => {
  const changes = [change(2000, "removed", "n3"), change(5000, "removed"), change(45_000, "added")];
  const { records, calls, inside } = run("correct", { faults: changes });

  t.match(records, [{ effective: true }, { skipped: /`needs`/ }, { effective: true }]);
  t.match(calls, /leave n3 on n1, kill n3, join (n[34]) on n1, renew \1(, start \1)+$/);
  t.match(inside, /^n1 n2 n[34]$/);
  t.equal(run("correct", { script: scriptOf(records) }).calls, calls, "a replay does the same");
});

t.test("a refusal is normal", async (t) => {
  const changes = [change(2000, "removed", "n2"), change(5000, "removed", "n3")];
  const { records, inside } = run("refusing", { faults: changes });
  const refused = { effective: null, healed: true, evidence: "not now" };

  t.match(records, [refused, refused]);
  t.equal(inside, "n1 n2 n3");
});

t.test("a node that is never listed after its join is stopped, and stays outside", async (t) => {
  const { records, calls, inside } = run("refusing", { faults: [change(2000, "added")] });

  t.match(records, [{ effective: null, healed: true, evidence: "never listed n4" }]);
  t.match(calls, /kill n4$/);
  t.equal(inside, "n1 n2 n3");
});

t.test("a removal that timed out may apply after its heal", async (t) => {
  const { inside, mayExit } = run("late", { faults: [change(2000, "removed", "n2")] });

  t.same([inside, mayExit], ["n1 n3", ["n2"]]);
});

t.test("a node that is cut off gets several removals, and is not believed", async (t) => {
  const changes = [isolateFirst, change(15_000, "removed"), change(30_000, "added")];
  const { calls, inside } = run("split", { faults: changes });

  t.match(calls, /leave n[23] on n1, leave n[23] on n1/);
  t.notMatch(calls, /renew|kill n[23]/);
  t.equal(inside, "unknown");
});

t.test("a second removal waits while the first could still succeed", async (t) => {
  const { inside } = run("hanging", { faults: [isolateFirst, change(15_000, "removed")] });

  t.match(inside, /^n1 n[23]$/);
});

t.test("the load ends although a node has lost its data for good", async (t) => {
  const faults = [change(2000, "removed", "n2"), at(9000, "wipe", { nodes: "n3" })];

  t.match(run("refusing", { faults, atlas: "beyond" }).records, [
    { healed: true },
    { fault: "wipe", skipped: null },
  ]);
});

t.test("a list that never names a member confirms no removal", async (t) => {
  const { calls, inside } = run("blind", { faults: [change(2000, "removed", "n3")] });

  t.notMatch(calls, /leave|kill n3/);
  t.equal(inside, "n1 n2 n3");
});
