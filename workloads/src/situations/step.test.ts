import { readFileSync } from "node:fs";
import t from "tap";
import { stringify } from "yaml";
import type { Shape } from "../../../cluster/interfaces/shape.ts";
import { oneGroup } from "../../../cluster/interfaces/topology.ts";
import { ofApplications } from "./of-applications.ts";
import { ofClusters, ofOneNode } from "./of-clusters.ts";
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

t.test("the manual describes every situation", async (t) => {
  const manual = ["systems/default-run", "applications/application-faults"]
    .map((page) =>
      readFileSync(new URL(`../../../cluster/docs/${page}.md`, import.meta.url), "utf8"),
    )
    .join("")
    .replaceAll("SERVICE", "ROLE");
  const names = tables.flat().flatMap(({ situation }) => situation ?? []);
  const isDescribed = (name: string) =>
    [name, name.replace(/router|store/g, "ROLE")].some((one) => manual.includes(`\`${one}\``));

  t.same(
    names.filter((name) => !isDescribed(name)),
    [],
  );
});
