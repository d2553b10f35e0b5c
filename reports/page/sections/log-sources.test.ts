import t from "tap";
import { insideOf } from "../../nodes/recordings.ts";
import type { RunFiles } from "../../run-files.ts";
import { syntheticRun } from "../../testing/synthetic-run.ts";
import { viewModel } from "../../view-model.ts";
import { gapsOf, nodeLines } from "./log-sources.ts";

const files = syntheticRun({ verdict: "invalid", operations: 400 });

function linesOf(run: RunFiles) {
  const view = viewModel(run);
  const [n1, ...others] = nodeLines(view, insideOf(run), run.logs);
  if (n1 === undefined) throw new Error("a run has nodes");
  const gaps = gapsOf([n1, ...others], view.endNs).map(({ text }) => text.replace(/\.\d\d s/g, ""));
  return { seconds: n1.log.lines.map(({ at }) => Math.floor(at / 1e9)), gaps };
}

t.test("a whole log has each line once, and only the traces have gaps", async (t) => {
  const { seconds, gaps } = linesOf(files);
  t.same(
    seconds.sort((a, b) => a - b),
    [...new Array(30).keys()],
  );
  t.equal(gaps.length, 2);
  for (const gap of gaps) t.match(gap, "omits the trace lines of these nodes");
});

t.test("a clipped log has gaps between the anomaly's lines and its end", async (t) => {
  const lines = files.logs["n1"]?.split("\n") ?? [];
  const n1 = [lines[0], "[500 bytes are omitted here.]", ...lines.slice(25)].join("\n");
  const clipped = { ...files, logs: { ...files.logs, n1 }, omittedLogBytes: { n1: 500 } };
  const { seconds, gaps } = linesOf(clipped);
  t.same(seconds.slice(-6), [15, 25, 26, 27, 28, 29]);
  t.match(gaps.slice(2), [/log lines of n1 from 0 to \d+\./, /log lines of n1 from 15 to 25\./]);
});

t.test("a trace that was cut off has a gap from its last line", async (t) => {
  const { around } = files;
  const trace = around.traces["n2"];
  if (trace === undefined) throw new Error("n2 has a trace");
  const n2 = { ...trace, window: trace.window.filter(({ mono }) => mono < 12e9), omitted: 9 };
  const { gaps } = linesOf({ ...files, around: { ...around, traces: { ...around.traces, n2 } } });
  t.match(gaps.join("\n"), /trace lines of n1, n3, n4, n5 from 15 to.*\n.*of n2 from 11 to/);
});
