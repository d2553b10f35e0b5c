import { type Finding, unexpected } from "../../workloads/yaml/finding.ts";
import { duration, key, mapping, type Schema, withDefaults } from "../../workloads/yaml/schema.ts";
import { parseDurationMs } from "../../workloads/yaml/units.ts";
import type { Timeouts } from "../interfaces/timeouts.ts";

type WithDefault = Record<"start" | "setup" | "restart" | "failover", string>;

export type WrittenTimeouts = Readonly<
  Partial<WithDefault & Record<"operation" | "recovery", string>>
>;

const keys = {
  start: key(duration, "From the start of the nodes until all of them are ready.", "60s"),
  setup: key(duration, "For each setup command.", "60s"),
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

export function parseTimeouts(written: WrittenTimeouts = {}): Timeouts {
  const { start, setup, restart, failover } = withDefaults<WithDefault>(written, keys);
  const { operation, recovery } = written;
  return {
    startMs: parseDurationMs(start),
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
  for (const [name, text] of Object.entries(written)) {
    const ms = parseDurationMs(text);
    if (ms < 1 || ms > longestMs) yield unexpected(["timeouts", name], "1ms to 24h", text);
  }
}
