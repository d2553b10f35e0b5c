import { traitsOf } from "../../nemesis/known-faults.ts";
import { type Diagnostic, type Path, unexpected } from "../../workloads/src/yaml/diagnostic.ts";
import { duration, key, mapping, withDefaults } from "../../workloads/src/yaml/schema.ts";
import type { ValueOf } from "../../workloads/src/yaml/schema-value.ts";
import { parseDurationMs } from "../../workloads/src/yaml/units.ts";
import { lookupCacheMs } from "../interfaces/names.ts";
import {
  callDefaultMs,
  defaultStartMs,
  drainDefaultMs,
  durationText,
  recoveryDefaultMs,
  type Timeouts,
} from "../interfaces/timeouts.ts";
import { scaled } from "../interfaces/utilities/timeout-scale.ts";

export type TimeoutsConfig = ValueOf<typeof timeoutsSchema>;

/** Pods wait for images and volumes, and those of a StatefulSet start one after the other. */
export const podsStartMs = 300_000;

const keys = {
  start: key(
    duration,
    "The limit for each step of the startup. " +
      `Default: ${durationText(defaultStartMs.plain)}, or ${durationText(defaultStartMs.compose)} with Compose (longer if a health check allows it), or ${durationText(podsStartMs)} with Kubernetes.`,
  ),
  setup: key(
    duration,
    "The limit for each `setup` command, counted from when all ports are open.",
    "60s",
  ),
  restart: key(
    duration,
    "The limit from the restart of a killed node until it responds and is ready. This time does not count against `recovery`. A node that resumes after a pause has the same limit, but at least 20 s.",
    "60s",
  ),
  failover: key(duration, "How long the default run waits for another node to take over.", "30s"),
  call: key(
    duration,
    `The longest timeout with which an application's services call each other. The default run delays responses for longer than this, to make those calls time out. Default: \`${durationText(callDefaultMs)}\`.`,
  ),
  drain: key(
    duration,
    `How long an application may take to finish its background work, so that its \`drained\` and \`eventually\` conditions become true. It must exceed your queue's redelivery timeout. Default: \`${durationText(drainDefaultMs)}\`.`,
  ),
  operation: key(
    duration,
    "The limit for one client operation, unless the workload sets `timeout`. It also raises the limits for status requests and for operations during startup. Default: `1s`, or `5s` for an application.",
  ),
  recovery: key(
    duration,
    "The limit until the system serves requests again, after enough nodes are back and at the end of the run. A workload can set its own limit. Default: `30s` in the default run and for an application, otherwise `10s`.",
  ),
};

export const timeoutsSchema = mapping(`a mapping with ${Object.keys(keys).join(", ")}`, keys);

export function parseTimeouts(
  written: TimeoutsConfig = {},
  compose: { readonly healthyWithinMs: number } | null = null,
): Timeouts {
  const filled = withDefaults(written, keys);
  const waitMs = (name: "setup" | "restart"): number =>
    name in written ? parseDurationMs(filled[name]) : scaled(parseDurationMs(filled[name]));
  const { start, operation, recovery } = written;
  const startDefaultMs =
    compose === null
      ? defaultStartMs.plain
      : Math.max(defaultStartMs.compose, Math.ceil(compose.healthyWithinMs));
  return {
    startMs:
      start === undefined ? Math.min(longestMs, scaled(startDefaultMs)) : parseDurationMs(start),
    setupMs: waitMs("setup"),
    restartMs: waitMs("restart"),
    failoverMs: parseDurationMs(filled.failover),
    ...(written.call !== undefined && { callMs: parseDurationMs(written.call) }),
    ...(written.drain !== undefined && { drainMs: parseDurationMs(written.drain) }),
    ...(operation !== undefined && { operationMs: parseDurationMs(operation) }),
    ...(recovery !== undefined && { recoveryMs: parseDurationMs(recovery) }),
  };
}

/** With the faults `dns` or `new-address`, these defaults grow by the time for which a program may cache a DNS lookup. */
export function allowForCaches(written: {
  readonly timeouts?: TimeoutsConfig;
  readonly survives?: readonly string[];
}): Partial<Timeouts> {
  if (!written.survives?.some((fault) => traitsOf(fault).outdatesNames)) return {};
  const usual = { ...parseTimeouts(), recoveryMs: recoveryDefaultMs, drainMs: drainDefaultMs };
  const names = ["recovery", "failover", "restart", "drain"] as const;
  const unset = names.filter((name) => written.timeouts?.[name] === undefined);
  return Object.fromEntries(unset.map((name) => [`${name}Ms`, usual[`${name}Ms`] + lookupCacheMs]));
}

/** Timers overflow after 24 days and then fire at once, so the limit stays well below that. */
const longestMs = 24 * 3_600_000;

export function* checkTimeouts(written: TimeoutsConfig = {}): Generator<Diagnostic> {
  for (const [name, text] of Object.entries(written)) yield* checkLimit(["timeouts", name], text);
}

export function* checkLimit(path: Path, text: string): Generator<Diagnostic> {
  const ms = parseDurationMs(text);
  if (ms < 1 || ms > longestMs) yield unexpected(path, "1ms to 24h", text);
}
