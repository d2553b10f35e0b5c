import { logLines } from "../../../../reports/nodes/log-lines.ts";
import type { RunFiles } from "../../../../reports/run-files.ts";
import {
  type Block,
  excerpt,
  type Maybe,
  paragraph,
  strong,
} from "../../../../reports/summary/blocks.ts";
import type { ViewModel } from "../../../../reports/view-model.ts";
import { formatMoment, truncated } from "../../../../reports/wording/describe.ts";

const linesMax = 15;
const marginNs = 3e9;

/** Each node's lines that are closest to the anomaly, its fault and the failovers during that fault. */
export function logExcerpts(
  { logs, around }: RunFiles,
  { focuses, bands, result }: ViewModel,
): Maybe<Block>[] {
  const [focus] = focuses;
  const { from = Number.NaN, to = Number.NaN } = bands.find(({ id }) => id === focus?.fault) ?? {};
  const failovers = (result.exercised?.failovers ?? []).filter(
    ({ shard }) => shard === undefined || !focus?.shards.length || focus.shards.includes(shard),
  );
  const moments = [
    ...[focus?.at ?? Number.NaN, from, to],
    ...(focus?.operations ?? []).flatMap(({ part, call }) => (part === "context" ? [] : call)),
    ...failovers.flatMap(({ at }) => (from <= at && at <= to ? at : [])),
  ].filter(Number.isFinite);
  const windows = moments.map((at) => ({ from: at - marginNs, to: at + marginNs }));
  const distance = ({ at }: { at: number }) =>
    Math.min(...moments.map((one) => Math.abs(at - one)));
  const excerpts = result.nodes.flatMap((node) => {
    const wall = around.traces[node]?.wall ?? { at: [], value: [] };
    const log = logs[node] ?? "";
    const scanned = logLines(log, windows, { wall, startedMs: Date.parse(result.startedAt) });
    const nearest = scanned.lines.toSorted((a, b) => distance(a) - distance(b)).slice(0, linesMax);
    // The last lines of a node that crashed say why.
    const isTimed = nearest.length > 0 && !focus?.lastLines.length;
    const lines = isTimed
      ? scanned.lines
          .filter((line) => nearest.includes(line))
          .map((line) => `[${formatMoment(line.at, 3)}] ${line.text}`)
      : log.split("\n").filter(Boolean).slice(-linesMax);
    const caption = [strong(node), isTimed ? ", near the anomaly:" : ", last lines:"];
    const shown = lines.map((line) => truncated(line, 300));
    return shown.length === 0 ? [] : excerpt(shown, caption);
  });
  return excerpts.length > 0 ? excerpts : [paragraph("The nodes logged nothing.")];
}
