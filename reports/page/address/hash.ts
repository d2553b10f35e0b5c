import { type Outcome, outcomes as outcomeNames } from "../../operations/operation.ts";
import { noFilter } from "../filter/filter.ts";
import { isSortColumn } from "../filter/row-order.ts";
import { homeOf, type Run } from "../timeline/model/opening-view.ts";
import { initialState, type Sort, type TimelineState } from "../timeline/model/timeline-state.ts";
import type { Viewport } from "../timeline/model/viewport.ts";

// Converts between the URL's hash and the state of a run's page. `viewport` (`t`) is the timeline's visible range, `stretch`
// (`marked`) is the range that the reader selected, and "home" is the range at which an anomaly opens.

/**
 * Applies a hash (`#op=1234&key=k3&t=12.41..13.2`) to the initial state, ignoring unknown fields. Returns null if the hash has
 * no fields (`""`, `#faults`).
 */
export function stateOfHash(hash: string, run: Run): TimelineState | null {
  if (!hash.includes("=")) return null;
  const values = new URLSearchParams(hash.replace(/^#/, ""));
  const named = (countOf(values.get("anomaly")) ?? 1) - 1;
  const anomaly = run.focuses[named] === undefined ? 0 : named;
  const start = initialState(run, anomaly);
  const outcome = values.get("outcome");
  const logSeconds = Number.parseFloat(values.get("log") ?? "");
  return {
    viewport: stretchOf(values.get("t"), run.endNs) ?? start.viewport,
    selected: countOf(values.get("op")),
    anomaly,
    stretch: stretchOf(values.get("marked"), run.endNs),
    sort: sortOf(values.get("sort")) ?? start.sort,
    filter: {
      key: values.get("key"),
      client: countOf(values.get("client")),
      node: values.get("node"),
      f: values.get("f"),
      outcomes: outcome === null ? outcomeNames : outcomesOf(outcome),
      text: values.get("q") ?? "",
      others: values.get("others") === "hidden" ? "hidden" : "dimmed",
    },
    log: {
      at: Number.isFinite(logSeconds) ? Math.round(logSeconds * 1e9) : null,
      nodes: values.get("log-nodes")?.split(",").filter(Boolean) ?? null,
      text: values.get("log-q") ?? "",
      hasRoutine: values.has("replication"),
    },
    section: values.get("section"),
  };
}

/** The id of the element at which a link opens. Without `section`, that is the one that its fields are about. */
export function sectionOfHash(hash: string): string {
  if (!hash.includes("=")) return hash.slice(1);
  const values = new URLSearchParams(hash.slice(1));
  const names = [...values.keys()].filter((name) => name !== "anomaly");
  const implied = names.every((name) => name.startsWith("log")) ? "logs" : "timeline";
  return values.get("section") ?? (names.length === 0 ? "anomaly" : implied);
}

/** Whether the hash specifies a time range. */
export function namesViewport(hash: string): boolean {
  return new URLSearchParams(hash.replace(/^#/, "")).has("t");
}

/** The shortest hash that restores this state. Empty for the initial state. */
export function hashOfState(state: TimelineState, run: Run): string {
  const { viewport, filter, selected, stretch, anomaly, sort, log, section } = state;
  const home = homeOf(run, anomaly);
  const isHome = viewport.from === home.from && viewport.to === home.to;
  const isAnyOutcome = filter.outcomes.length === outcomeNames.length;
  const isUnsorted = sort.by === "op" && !sort.isDescending;
  const parts: readonly (readonly [string, string | number | null])[] = [
    ["op", selected],
    ["anomaly", anomaly === 0 ? null : anomaly + 1],
    // A link without a range zooms to its operation.
    ["t", isHome && selected === null ? null : textOfStretch(viewport)],
    ["key", filter.key],
    ["client", filter.client],
    ["node", filter.node],
    ["f", filter.f],
    ["outcome", isAnyOutcome ? null : filter.outcomes.join(",")],
    ["q", filter.text.trim() === "" ? null : filter.text],
    ["others", filter.others === noFilter.others ? null : filter.others],
    ["marked", stretch === null ? null : textOfStretch(stretch)],
    ["sort", isUnsorted ? null : `${sort.isDescending ? "-" : ""}${sort.by}`],
    ["log", log.at === null ? null : secondsOf(log.at)],
    ["log-nodes", log.nodes?.join(",") ?? null],
    ["log-q", log.text === "" ? null : log.text],
    ["replication", log.hasRoutine ? 1 : null],
    ["section", section],
  ];
  const said = parts.flatMap(([name, value]) =>
    value === null ? [] : [`${name}=${encodeURIComponent(value)}`],
  );
  return said.length === 0 ? "" : `#${said.join("&")}`;
}

/** Parses a number from a hash, or returns null for other text. */
export function countOf(text: string | null): number | null {
  return text !== null && /^\d{1,9}$/.test(text) ? Number(text) : null;
}

function outcomesOf(text: string): Outcome[] {
  const wanted = text.split(",");
  return outcomeNames.filter((name) => wanted.includes(name));
}

/** Seconds with as many decimals as nanoseconds need. */
function secondsOf(ns: number): string {
  return (Math.round(ns) / 1e9).toFixed(9).replace(/\.?0+$/, "");
}

function textOfStretch({ from, to }: Viewport): string {
  return `${secondsOf(from)}..${secondsOf(to)}`;
}

function stretchOf(text: string | null, endNs: number): Viewport | null {
  const [, start, end] = /^(\d+(?:\.\d+)?)\.\.(\d+(?:\.\d+)?)$/.exec(text ?? "") ?? [];
  if (start === undefined || end === undefined) return null;
  const from = Math.round(Number(start) * 1e9);
  const to = Math.min(endNs, Math.round(Number(end) * 1e9));
  return from < to ? { from, to } : null;
}

function sortOf(text: string | null): Sort | null {
  const [, minus, by = ""] = /^(-?)(\w+)$/.exec(text ?? "") ?? [];
  return isSortColumn(by) ? { by, isDescending: minus === "-" } : null;
}
