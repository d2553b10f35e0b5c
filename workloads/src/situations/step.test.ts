import t from "tap";
import { stringify } from "yaml";
import type { Shape } from "../../../cluster/interfaces/shape.ts";
import { oneGroup } from "../../../cluster/interfaces/topology.ts";
import { situationMeanings } from "./meanings.ts";
import { ofApplications } from "./of-applications.ts";
import { ofClusters, ofOneNode } from "./of-clusters.ts";
import { ofPrograms } from "./of-programs.ts";
import { entriesFor, type Situation } from "./situation.ts";
import { inject, isolate, kill } from "./step.ts";

// `tsc` runs this test: it fails if one of these rows compiles.
[
  // @ts-expect-error A misspelled key.
  { entries: () => [kill({ nodes: "all", fro: "1s" })] },
  // @ts-expect-error A misspelled key in a conditional part.
  { entries: ({ hasFailover }) => [kill(hasFailover && { for: "1s", untill: "failover" })] },
  // @ts-expect-error A misspelled key in a script.
  { entries: () => [kill({ script: [{ heal: "kill", afetr: "1s" }] })] },
  // @ts-expect-error A misspelled key in a selector.
  { entries: () => [isolate({ nodes: { role: "db", pik: "random" } })] },
  // @ts-expect-error A misspelled event.
  { entries: () => [kill({ script: [{ until: "new-leader" }] })] },
  // @ts-expect-error A literal, in which TypeScript would overlook the key.
  { entries: () => [{ fault: "kill", fro: "1s" }] },
  // @ts-expect-error The same next to a constructor.
  { entries: () => [{ ...kill(), fro: "1s" }] },
] satisfies Situation[];

const nodes = ["n1", "n2", "n3", "n4"];
const shape: Shape = {
  ...oneGroup(nodes),
  nodes,
  roles: { router: ["n1"], store: nodes.slice(1) },
  entry: ["n1"],
  kubernetes: { hasLeaderLabels: true, mayUseApi: true },
  timeouts: { failoverMs: 30_000 },
  hasFailover: true,
  allowsRestartAll: true,
  isPromised: () => true,
};
const tables = [ofClusters, ofOneNode, ofApplications].map((table) => entriesFor(table, shape));

t.test("a later part overrides an earlier one, and some part names the fault", async (t) => {
  t.strictSame(kill({ for: "1s" }, false, undefined, { for: "2s" }), { fault: "kill", for: "2s" });
  t.throws(() => inject({ for: "1s" }), /names its fault/);
});

t.test("an entry can be copied from a stored schedule, because it has no YAML alias", async (t) => {
  for (const entries of tables) t.notMatch(stringify(entries), /\*a\d/);
});

t.test("every situation has a meaning", async (t) => {
  const entries = [...tables.flat(), ...ofPrograms("n1", "n2")];
  const names = entries.flatMap(({ situation }) => situation ?? []);
  const described = Object.keys(situationMeanings).map((name) => name.replace("SERVICE", "ROLE"));

  t.same(
    names.filter(
      (name) =>
        !described.includes(name.replace(/router|store/g, "ROLE").replace(/^dns-.*/, "dns-KIND")),
    ),
    [],
  );
});
