import t from "tap";
import { chromeTrace } from "../exports/chrome-trace.ts";
import { leaderFlags } from "../page/timeline/lanes/leader-changes.ts";
import { layOut } from "../page/timeline/model/layout.ts";
import { busyShard, shardedRun } from "../testing/sharded-run.ts";
import { viewModel } from "../view-model.ts";
import { electorateLanes } from "./electorate-lanes.ts";
import { nodeTitle } from "./group-nodes.ts";
import { type RoleSpan, roleName } from "./node-lanes.ts";

const files = shardedRun(200);
const view = viewModel(files);
const spans = (lane?: { readonly roles: readonly RoleSpan[] }) =>
  lane?.roles.map((span) => `${span.from / 1e9}: ${roleName(span)}`);
const laneOf = (name: string, { electorates }: Pick<typeof view, "electorates"> = view) =>
  electorates.find(({ shard }) => shard === name);

t.test("of 200 shards, those with anomalies and new leaders get a lane", async (t) => {
  t.same(
    [view.electorates.length, view.hiddenShards, view.electorates[0]?.name],
    [12, 189, "meta"],
  );
  const other = electorateLanes(view.nodes, view.endNs, ["s150"], files.reportedRoles);
  t.ok(laneOf("s150", other));
  t.ok(laneOf(busyShard, other));
});

t.test("the highest term leads, and without terms all claimants do", async (t) => {
  t.same(spans(laneOf(busyShard)), ["0: n2", "11: n3"]);
  const reports = new Map(
    [...(files.reportedRoles ?? [])].map(([node, own]) => [
      node,
      own.map((one) => ({ ...one, term: null })),
    ]),
  );
  t.same(spans(laneOf(busyShard, electorateLanes(view.nodes, view.endNs, [], reports))), [
    "0: n2",
    "11: n2 and n3",
    "13: n3",
  ]);
});

t.test("a shard that moves changes its own lane and those of its nodes", async (t) => {
  t.match(laneOf("s5")?.roles, [
    { label: "n4", to: 20e9 },
    { label: "n9", from: 21e9 },
  ]);
  t.same(spans(view.nodes.find(({ node }) => node === "n4")), [
    "0: leader of 13 shards",
    "20: leader of 12 shards",
  ]);
});

t.test("nodes are grouped by role, shard and zone", async (t) => {
  const headings = (of: typeof view) => layOut(of, false).headings.map(({ text }) => text);
  t.same(headings(view), ["leaders", "storage", "meta", "gateway"]);
  const few = viewModel(shardedRun(5));
  t.same(headings(few).slice(1, 3), ["storage, shard s1", "storage, shard s2"]);
  t.same(few.nodes.slice(0, 2).map(nodeTitle), [
    "n7 (storage, shard s1, zone a)",
    "n10 (storage, shard s1, zone a)",
  ]);
});

t.test("leaders of different shards are not flagged as changes of leader", async (t) => {
  t.same(leaderFlags(view), []);
  const exercised = view.result.exercised && { ...view.result.exercised, claimants: ["n2", "n8"] };
  const undeclared = {
    ...view,
    electorates: [],
    result: { ...view.result, ...(exercised && { exercised }) },
  };
  t.same(
    leaderFlags(undeclared).map(({ label }) => label),
    ["n3 took over from n2"],
  );
});

t.test("the trace export has the leader lanes", async (t) => {
  const trace = [...chromeTrace(view, files.table)].join("");
  for (const name of ["leader of shard s5", "n9, term 2", "n29 (gateway, zone b)"])
    t.ok(trace.includes(`"name":"${name}"`), name);
});
