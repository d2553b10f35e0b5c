import { driverTraits } from "../drivers.ts";

/** `2026-11-22 01:00`, UTC. */
export function formatDay(iso: string): string {
  return iso.slice(0, 16).replace("T", " ");
}

/** `340 ms`, `7.8 s`, `44 s`, `4.5 min`, `5 h`. */
export function formatDuration(ms: number): string {
  const rounded = (value: number): number => Number(value.toFixed(value < 10 ? 1 : 0));
  if (ms < 1000) return `${Math.round(ms)} ms`;
  if (ms < 120_000) return `${rounded(ms / 1000)} s`;
  if (ms < 7_200_000) return `${rounded(ms / 60_000)} min`;
  return `${rounded(ms / 3_600_000)} h`;
}

/** The simulator records virtual time. */
export function formatRunDuration(run: {
  readonly durationMs: number;
  readonly driver?: string;
}): string {
  if (run.durationMs === 0) return "–";
  return `${formatDuration(run.durationMs)}${driverTraits(run.driver).isDeterministic ? " simulated" : ""}`;
}

/** `12%`. */
export function formatShare(share: number): string {
  const percent = share * 100;
  return `${percent > 0 && percent < 1 ? percent.toFixed(1) : percent.toFixed(0)}%`;
}

/** The URL of a file in a folder. Each part of the path is encoded as one segment, whatever it contains. */
export function fileHref(base: string, path: string, file: string): string {
  const segments = [...path.split("/"), file].map(encodeURIComponent);
  return `${base === "" ? "./" : base}${segments.join("/")}`;
}
