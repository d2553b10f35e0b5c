import { classNamed } from "../explanation/anomaly-classes.ts";
import { formatCount } from "../wording/describe.ts";
import { type CampaignRun, outcomeOf } from "./campaign.ts";
import { anomalyClassOf, cellName, findingsIn, scheduleName, systemName } from "./cells.ts";

/** Two runs side by side. */
export type Comparison = { readonly groups: readonly ComparedGroup[] };

type ComparedGroup = { readonly title: string; readonly rows: readonly ComparedRow[] };

export type ComparedRow = {
  readonly name: string;
  /** Null if the run lacks this value. */
  readonly left: string | null;
  readonly right: string | null;
  readonly differs: boolean;
  /** Right divided by left, if both are numbers. `1.24` means 24 % more. */
  readonly ratio: number | null;
};

/** Reads the value of one row from a run. */
type Pick2 = (run: CampaignRun) => string | number | null | undefined;

/** Compares all properties in which two runs can differ. */
export function compareRuns(left: CampaignRun, right: CampaignRun): Comparison {
  const row = (name: string, pick: Pick2): ComparedRow => compared(name, pick(left), pick(right));
  const each = (
    pick: (run: CampaignRun) => Readonly<Record<string, string | number | boolean>>,
  ) => {
    const names = [...new Set([left, right].flatMap((run) => Object.keys(pick(run))))];
    return names.map((name) => row(name, (run) => textOf(pick(run)[name])));
  };
  return {
    groups: [
      {
        title: "Run",
        rows: [
          row("verdict", outcomeOf),
          row("anomaly", titleOf),
          row("summary", ({ sentence, skipped }) => skipped ?? sentence),
          row("finding", (run) => findingsIn(run)[0]),
          row("workload", ({ workload }) => workload),
          row("schedule", ({ schedule }) => scheduleName(schedule)),
          row("system", (run) => systemName(cellName(run))),
          row("driver", ({ driver }) => driver),
          row("nodes", ({ digest }) => digest?.nodes.join(" ")),
          row("seed", ({ seed }) => String(seed)),
          row("started", ({ startedAt }) => startedAt),
        ],
      },
      { title: "Metrics", rows: figureRows(row) },
      { title: "Faults that took effect", rows: each(effectiveFaults) },
      { title: "Checks", rows: each(checkVerdicts) },
      { title: "Options", rows: each(({ digest }) => digest?.options ?? {}) },
      { title: "Provenance", rows: each(({ digest }) => digest?.provenance ?? {}) },
    ].filter(({ rows }) => rows.length > 0),
  };
}

function titleOf(run: CampaignRun): string | null {
  const found = anomalyClassOf(run);
  return found === null ? null : classNamed(found).title;
}

function figureRows(row: (name: string, pick: Pick2) => ComparedRow): ComparedRow[] {
  const latency = (name: "p50" | "p90" | "p99" | "max") =>
    row(`latency ${name}, ms`, ({ digest }) => digest?.latencyMs?.[name]);
  return [
    row("operations ok", ({ operations }) => operations.ok),
    row("operations rejected or failed", ({ operations }) => operations.fail),
    row("operations unknown", ({ operations }) => operations.info),
    row("duration, s", ({ durationMs }) => durationMs / 1000),
    latency("p50"),
    latency("p90"),
    latency("p99"),
    latency("max"),
    row("longest outage, ms", ({ digest }) => digest?.goneMs),
    row("ok per second, p10", ({ digest }) => digest?.okPerSecond?.p10),
    row("ok per second, median", ({ digest }) => digest?.okPerSecond?.p50),
    row("ok per second, max", ({ digest }) => digest?.okPerSecond?.max),
  ];
}

function effectiveFaults({ digest }: CampaignRun): Record<string, number> {
  const faults = Object.entries(digest?.faults ?? {});
  return Object.fromEntries(faults.map(([fault, { effective }]) => [fault, effective]));
}

function checkVerdicts({ digest }: CampaignRun): Record<string, string> {
  return Object.fromEntries(
    (digest?.checks ?? []).map(({ checker, verdict, summary }) => [
      checker,
      `${verdict}: ${summary}`,
    ]),
  );
}

function textOf(value: string | number | boolean | undefined): string | number | undefined {
  return typeof value === "boolean" ? String(value) : value;
}

function compared(
  name: string,
  left: string | number | null | undefined,
  right: string | number | null | undefined,
): ComparedRow {
  const areNumbers = typeof left === "number" && typeof right === "number";
  return {
    name,
    left: shown(left),
    right: shown(right),
    differs: (left ?? null) !== (right ?? null),
    ratio: areNumbers && left > 0 && right !== left ? right / left : null,
  };
}

function shown(value: string | number | null | undefined): string | null {
  if (value === null || value === undefined || value === "") return null;
  if (typeof value === "string") return value;
  return Number.isInteger(value) ? formatCount(value) : String(Number(value.toPrecision(4)));
}
