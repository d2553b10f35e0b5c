/** The `timeouts` of a system file, in milliseconds. */
export type Timeouts = {
  /** For each wait at the start: Compose dependencies, ports, the `ready` probe, a leader, and the preflight check. */
  readonly startMs: number;
  /** For each `setup` command. */
  readonly setupMs: number;
  /** From the restart of a killed node until it is ready again. A resumed node may restart itself, so it has this time too. */
  readonly restartMs: number;
  /** How long the default schedule holds a fault while it waits for a failover. */
  readonly failoverMs: number;
  /** The longest timeout of a call from one service to another. */
  readonly callMs?: number;
  /** Until `drained` and `eventually` hold. */
  readonly drainMs?: number;
  /** For one client operation. Absent: the workload's default applies. */
  readonly operationMs?: number;
  /** From the end of an outage until the system serves requests. Absent: the workload's default applies. */
  readonly recoveryMs?: number;
};

/** The advice that ends a timeout error: "raise timeouts.start (now 60s)". */
export function raiseTimeout(key: "start" | "setup" | "restart" | "operation", ms: number): string {
  return `raise timeouts.${key} (now ${durationText(ms)})`;
}

/** A duration as a system file would write it. */
export function durationText(ms: number): string {
  return ms % 1000 === 0 ? `${ms / 1000}s` : `${ms}ms`;
}

/** Compose services often wait for each other's health checks, which run only every 30 s by default. */
export const defaultStartMs = { plain: 60_000, compose: 120_000 } as const;

export const callDefaultMs = 2000;

export const drainDefaultMs = 60_000;

/** A wait continues if a backlog shrank in this last share of its limit, up to `periods` times the limit. */
export const backlogLimits: Readonly<Record<"recentShare" | "periods", number>> = {
  recentShare: 1 / 3,
  periods: 5,
};

/** An election after a full restart may take as long as a failover, so the limit is as generous. */
export const recoveryDefaultMs = 30_000;

/** Why a backlog that was still shrinking after the longest wait is no finding, as a clause. */
export function behindExcuse(waitedMs: number): string {
  return `the system was still catching up after ${durationText(waitedMs)}. It is slower than the load, so set a lower \`rate\``;
}
