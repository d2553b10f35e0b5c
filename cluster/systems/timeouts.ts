import { type Finding, type Path, unexpected } from "../../workloads/yaml/finding.ts";
import { duration, key, mapping, type Schema, withDefaults } from "../../workloads/yaml/schema.ts";
import { parseDurationMs } from "../../workloads/yaml/units.ts";
import { defaultStartMs, durationText, type Timeouts } from "../interfaces/timeouts.ts";

type WithDefault = Record<"setup" | "restart" | "failover", string>;

export type WrittenTimeouts = Readonly<
  Partial<WithDefault & Record<"start" | "operation" | "recovery", string>>
>;

const keys = {
  start: key(
    duration,
    "For each wait at the start: Compose dependencies, ports, the ready probe, a leader, and the first check. " +
      `Default ${durationText(defaultStartMs.plain)}, or ${durationText(defaultStartMs.compose)} with compose (more if a health check allows more).`,
  ),
  setup: key(duration, "For each setup command, once the ports are open.", "60s"),
  restart: key(duration, "From the restart of a killed node until it is ready again.", "60s"),
  failover: key(
    duration,
    "How long the default schedule holds a fault while it waits for a failover.",
    "30s",
  ),
  operation: key(duration, "For one client operation, unless a workload sets timeout. Default 1s."),
  recovery: key(
    duration,
    "From the end of an outage until the system must serve requests, unless a workload sets its own limit. " +
      "Default 30s in the default workload, 10s in others.",
  ),
};

export const timeoutsSchema: Schema = mapping(
  `a mapping with ${Object.keys(keys).join(", ")}`,
  keys,
);

export function parseTimeouts(
  written: WrittenTimeouts = {},
  compose: { readonly healthyWithinMs: number } | null = null,
): Timeouts {
  const { setup, restart, failover } = withDefaults<WithDefault>(written, keys);
  const { start, operation, recovery } = written;
  const startDefaultMs =
    compose === null
      ? defaultStartMs.plain
      : Math.min(longestMs, Math.max(defaultStartMs.compose, Math.ceil(compose.healthyWithinMs)));
  return {
    startMs: start === undefined ? startDefaultMs : parseDurationMs(start),
    setupMs: parseDurationMs(setup),
    restartMs: parseDurationMs(restart),
    failoverMs: parseDurationMs(failover),
    ...(operation !== undefined && { operationMs: parseDurationMs(operation) }),
    ...(recovery !== undefined && { recoveryMs: parseDurationMs(recovery) }),
  };
}

/** Timers overflow after 24 days and then fire at once, so the limit stays well below that. */
const longestMs = 24 * 3_600_000;

export function* checkTimeouts(written: WrittenTimeouts = {}): Generator<Finding> {
  for (const [name, text] of Object.entries(written)) yield* checkLimit(["timeouts", name], text);
}

export function* checkLimit(path: Path, text: string): Generator<Finding> {
  const ms = parseDurationMs(text);
  if (ms < 1 || ms > longestMs) yield unexpected(path, "1ms to 24h", text);
}
