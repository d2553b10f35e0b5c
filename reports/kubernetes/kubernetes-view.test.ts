import t from "tap";
import { formatRunMarkdown } from "../exports/markdown-reports.ts";
import { plainPage } from "../html/plain-page.ts";
import {
  eventLine,
  failoverLines,
  kubernetesRun,
  podLine,
  serviceLine,
} from "../testing/kubernetes-run.ts";
import { viewModel } from "../view-model.ts";
import { kubernetesView } from "./kubernetes-view.ts";
import { parseRecords } from "./read-records.ts";

const viewOf = (...lines: string[]) =>
  kubernetesView(parseRecords(lines.join("")), { nodes: ["n3"], endNs: 30e9, firstFaultNs: 5e9 });

/** Each change is a time in seconds and a number of pods. */
function overlapsOf(...changes: [number, number][]) {
  return viewOf(
    ...changes.map(([at, count]) => serviceLine(at, "db", ...["n1", "n2", "n3"].slice(0, count))),
  ).overlaps;
}

t.test("only a Service that normally has one pod is remarkable with more", async (t) => {
  t.same(overlapsOf([-1, 1], [6, 2], [7, 1], [9, 2], [40, 1]), [
    {
      from: 9e9,
      to: 30e9,
      sentence:
        "The Service db normally pointed to one pod, but to two pods for 22.00 s: from 6.00 s to 7.00 s (n1, n2), from 9.00 s to 30.00 s (n1, n2).",
    },
  ]);
  t.match(overlapsOf([-1, 1], [6, 3]), [{ sentence: "several pods" }]);
  t.same(overlapsOf([-1, 2], [6, 1], [29, 2]), [], "a replica was down for most of the run");
  t.same(overlapsOf([-1, 2], [4, 1], [6, 2]), [], "a replica was down at the first fault");
  t.same(overlapsOf([-1, 1], [1, 2]), [], "a replica joined late");
  t.same(overlapsOf([-2, 2], [-1, 1], [31, 2]), [], "outside the load");
});

t.test("a pod's lane follows its replacement while the old pod still terminates", async (t) => {
  const [lane] = viewOf(
    podLine(-5, "boot", "pending"),
    podLine(-1, "a", "ready"),
    podLine(6, "a", "terminating"),
    podLine(7, "b", "ready", "db-x"),
    podLine(9, "a", "deleted"),
  ).lanes;
  t.same(
    lane?.spans.map(({ to, text }) => `${text} until ${to / 1e9}`),
    [
      "Pod db-2 on worker was ready until 6",
      "Pod db-2 on worker was terminating until 7",
      "Pod db-x on worker was ready until 30",
    ],
  );
  t.same(lane?.marks, [{ at: 7e9, look: "replacement", text: "Pod db-2 was replaced by db-x" }]);
});

t.test("a damaged file shows only what it recorded", async (t) => {
  const torn = viewOf(failoverLines.slice(0, failoverLines.indexOf("12500")));
  t.same(torn.overlaps, [], "the overlap is not extended to the end of the run");
  t.match(torn.notes, [/truncated/]);
  const junk = 'null\n[]\n{"ti\n{"time":1,"kind":"service","nodes":7}\n{"kind":"pod"}\n';
  t.same(viewOf(junk, failoverLines), viewOf(failoverLines));
  t.same(viewOf("").lanes, []);
});

t.test("a large run keeps its warnings and the lanes that changed", async (t) => {
  const { lanes, notes } = viewOf(
    ...[..."abcdefgh"].map((name) => serviceLine(-1, name, "n3")),
    eventLine(1, "Normal", "", "n3").repeat(2000),
    eventLine(2, "Warning", ""),
    serviceLine(6, "c"),
  );
  t.same(
    lanes.map(({ name, marks }) => `${name} ${marks.length}`),
    ["c 0", "n3 1999", "other objects 1"],
  );
  t.match(notes, [/never changed/, /omits 1 Kubernetes event\./]);
});

t.test("the reports state the overlap, and do not take a Service for a node", async (t) => {
  const view = viewModel(kubernetesRun());
  t.match(formatRunMarkdown(view), /\\<i>primary normally .* two pods for 2.50 s/);
  t.match(plainPage(view), "&lt;i&gt;primary normally");
  t.match(view.focuses[0]?.operations[0], { node: null, gateway: "primary" });
});
