import t from "tap";
import type { Json } from "../../cluster/interfaces/node-env.ts";
import { oneGroup } from "../../cluster/interfaces/topology.ts";
import { createRng } from "../../cluster/interfaces/utilities/rng.ts";
import type { ClusterView } from "../fault.ts";
import { fiveNodes } from "../testing/fake-cluster.ts";
import { healthyView } from "../testing/healthy-view.ts";
import { drawSelector, parseSelector, selectNodes, whyAsleep, whyNoVoter } from "./select-nodes.ts";

function select(selector: Json, view: ClusterView, seed = 1): readonly string[] | string {
  return selectNodes(parseSelector(selector), view, createRng(seed), whyAsleep(view));
}

function selectOften(selector: Json, view: ClusterView): (readonly string[] | string)[] {
  return Array.from({ length: 100 }, (_, seed) => select(selector, view, seed));
}

t.test("leader selects the known leader, and never a substitute", async (t) => {
  t.same(select("leader", healthyView), ["n2"]);
  t.equal(select("leader", { ...healthyView, leader: null }), "no leader known");
  t.equal(select("leader", { ...healthyView, down: new Set(["n2"]) }), "n2 already down");
  t.equal(select("leader", { ...healthyView, effects: [{ paused: ["n2"] }] }), "n2 already paused");
});

t.test("follower selects any one node except the leader", async (t) => {
  const drawn = new Set(selectOften("follower", healthyView).map(String));
  t.same([...drawn].sort(), ["n1", "n3", "n4", "n5"]);
  t.equal(select("follower", { ...healthyView, leader: null }), "no leader known");
  t.equal(
    select("follower", { ...healthyView, down: new Set(["n1", "n3", "n4", "n5"]) }),
    "no follower is available",
  );
});

t.test("minority, majority, random and all have their sizes, in the cluster's order", async (t) => {
  const sizes = { minority: 2, majority: 3, random: 1, all: 5 } as const;
  for (const [selector, size] of Object.entries(sizes)) {
    for (const drawn of selectOften(selector, healthyView)) {
      t.equal(drawn.length, size, selector);
      t.same(
        drawn,
        fiveNodes.filter((node) => drawn.includes(node)),
      );
    }
  }
});

t.test("nodes that are down or paused are not selected", async (t) => {
  const view = { ...healthyView, down: new Set(["n1", "n4"]), effects: [{ paused: ["n5"] }] };
  for (const drawn of selectOften("majority", view)) t.same(drawn, ["n2", "n3"]);
  for (const drawn of selectOften("random", view)) t.match(drawn, [/n2|n3/]);
  t.equal(
    select("all", { ...view, effects: [{ paused: ["n2", "n3", "n5"] }] }),
    "n1 already down, n2 already paused, n3 already paused, n4 already down, n5 already paused",
  );
});

t.test("a single node has no minority", async (t) => {
  const single = { ...healthyView, nodes: ["n1"], topology: oneGroup(["n1"]), leader: "n1" };
  t.equal(select("minority", single), "a cluster of 1 has no minority");
  t.same(select("majority", single), ["n1"]);
});

t.test("names select the named nodes that can be targets", async (t) => {
  t.same(select(["n3", "n1"], healthyView), ["n1", "n3"]);
  t.same(select(["n3", "n1"], { ...healthyView, down: new Set(["n3"]) }), ["n1"]);
  t.equal(select(["n3"], { ...healthyView, down: new Set(["n3"]) }), "n3 already down");
  t.equal(select(["n3", "n9"], healthyView), "unknown node n9");
});

t.test("a parameter is a selector, a name, or a list from which one entry is chosen", async (t) => {
  const rng = createRng(1);
  t.same(drawSelector("primary", "all", rng), { kind: "leader" });
  t.same(drawSelector("n4", "all", rng), { kind: "names", names: ["n4"] });
  t.same(drawSelector(undefined, "all", rng), { kind: "all" });
  const drawn = new Set<string>();
  for (let draw = 0; draw < 50; draw++) {
    drawn.add(Object.values(drawSelector(["leader", ["n1", "n2"], "n3"], "all", rng)).join(" "));
  }
  t.same([...drawn].sort(), ["leader", "names n1,n2", "names n3"]);
});

t.test("only a voter that is up and running can be removed", async (t) => {
  const view = {
    ...healthyView,
    voters: ["n1", "n2", "n4", "n5"],
    effects: [{ away: ["n4"] }],
    down: new Set(["n5"]),
  };
  const why = fiveNodes.map(whyNoVoter(view));
  t.same(why, [null, null, "not a voter", "already removed or demoted", "already down"]);
  const untold = { ...healthyView, voters: null };
  t.equal(whyNoVoter(untold)("n3"), null, "where nobody says who votes");
  t.equal(
    whyNoVoter({ ...untold, topology: oneGroup(["n1", "n2"]) })("n3"),
    "not a voter",
    "nor ever did",
  );
});

t.test("minority and majority count voters only", async (t) => {
  const view = { ...healthyView, topology: oneGroup(["n1", "n2", "n3"]) };
  for (const [selector, size] of [
    ["minority", 1],
    ["majority", 2],
  ] as const) {
    for (const drawn of selectOften(selector, view)) {
      t.equal(drawn.length, size);
      t.notOk(drawn.includes("n4") || drawn.includes("n5"), `${drawn}`);
    }
  }
  t.same(select("all", view), fiveNodes, "all is all");
});

t.test("minority and majority apply to each group", async (t) => {
  const drawn = (word: "minority" | "majority", ...groups: string[][]): string[] => {
    const view = {
      ...healthyView,
      topology: { groups: groups.flatMap((nodes) => oneGroup(nodes).groups) },
    };
    return [...new Set(selectOften(word, view).map(String))].sort();
  };
  const three = ["n1", "n2", "n3"];
  t.same(drawn("minority", three, ["n4", "n5"]), three);
  t.same(drawn("majority", three, ["n4"]), ["n1,n2,n4", "n1,n3,n4", "n2,n3,n4"]);
  t.same(drawn("minority", three, ["n2", "n3", "n4"]), ["n1,n4", "n2", "n3"], "shared nodes");
});
