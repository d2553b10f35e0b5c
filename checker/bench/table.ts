import { median, type Timed } from "./explanation.ts";
import type { Measured } from "./measure.ts";
import type { Goal, Row } from "./rows.ts";

/** One line of the table: a row with its result, or the reason why it has none. */
export type Line = { readonly row: Row; readonly result: Measured | string };

const columns = ["row", "engine", "verdict", "warm", "cold", "cold, CPU", "memory", "goal", "met"];

export function renderTable(lines: readonly Line[]): string {
  return markdown(columns, lines.map(cellsOf));
}

/** Each way to check a corpus has one result for each round. The ratios compare a way with the first. */
export function renderCorpus(name: string, ways: { way: string; rounds: Timed[] }[]): string {
  const body = ways.map(({ way, rounds }) => {
    const counts = [rounds[0]?.histories, rounds[0]?.invalid, rounds[0]?.largestCore];
    const times = (["warmMs", "coldMs"] as const).flatMap((field) => {
      const msOf = (results: Timed[] = []): number => median(results.map((one) => one[field]));
      return [time(msOf(rounds)), (msOf(rounds) / msOf(ways[0]?.rounds)).toFixed(2)];
    });
    return [way, ...counts.map(String), ...times];
  });
  const head = [name, "histories", "invalid", "largest core", "warm", "ratio", "cold", "ratio"];
  return markdown(head, body);
}

/** A table with padded columns. */
export function markdown(head: readonly string[], body: readonly (readonly string[])[]): string {
  const rows = [head, head.map(() => "---"), ...body];
  const widths = head.map((_, column) =>
    Math.max(...rows.map((cells) => cells[column]?.length ?? 0)),
  );
  return rows
    .map((cells) => `| ${cells.map((cell, at) => cell.padEnd(widths[at] ?? 0)).join(" | ")} |`)
    .join("\n");
}

function cellsOf({ row, result }: Line): string[] {
  const { name, goal } = row;
  if (typeof result === "string") return [name, "", result, "", "", "", "", describeGoal(goal), ""];
  const { engine, verdict, warmMs = null, eachMs = null, coldMs, coldCpuMs, memoryMb } = result;
  const each = goal.eachMs === undefined ? "" : `, slowest ${time(eachMs)}`;
  const met = goalsMissed(goal, result).length === 0 ? "yes" : "NO";
  const core = result.core ? `, core ${result.core}` : "";
  const times = [`${time(warmMs)}${each}`, time(coldMs), time(coldCpuMs)];
  const figures = [...times, `${memoryMb.toFixed(0)} MB`];
  return [name, engine, `${verdict}${core}`, ...figures, describeGoal(goal), met];
}

/** Describes the goals that a result misses. A wrong verdict always counts as a miss. */
export function goalsMissed(goal: Goal, result: Measured): string[] {
  const missed: string[] = [];
  const hold = (name: string, got: number | null, most: number | undefined): void => {
    if (most !== undefined && (got === null || got > most)) missed.push(name);
  };
  if (!result.isRight) missed.push("verdict");
  hold("warm", result.warmMs ?? result.coldMs, goal.warmMs);
  hold("each", result.eachMs ?? null, goal.eachMs);
  hold("cold", result.coldMs, goal.coldMs);
  hold("cold, CPU", result.coldCpuMs, goal.coldCpuMs);
  hold("memory", result.memoryMb, goal.memoryMb);
  hold("core", result.core ?? null, goal.core);
  return missed;
}

function describeGoal({ warmMs, eachMs, coldMs, coldCpuMs, memoryMb, core }: Goal): string {
  const parts = [
    warmMs === undefined ? "" : `warm ${time(warmMs)}`,
    eachMs === undefined ? "" : `each ${time(eachMs)}`,
    coldMs === undefined ? "" : `cold ${time(coldMs)}`,
    coldCpuMs === undefined ? "" : `CPU ${time(coldCpuMs)}`,
    memoryMb === undefined ? "" : `${memoryMb} MB`,
    core === undefined ? "" : `core ${core}`,
  ];
  return parts.filter((part) => part !== "").join(", ") || "decided";
}

/** Milliseconds with three significant digits. */
function time(ms: number | null): string {
  if (ms === null) return "";
  return ms >= 10_000 ? `${(ms / 1000).toFixed(1)} s` : `${Number(ms.toPrecision(3))} ms`;
}
