/** The `timeouts` of a system file, in milliseconds. */
export type Timeouts = {
  /** From the start of the nodes until all of them are ready. */
  readonly startMs: number;
  /** For each `setup` command. */
  readonly setupMs: number;
  /** From the restart of a killed node until it is ready again. */
  readonly restartMs: number;
  /** How long the default schedule holds a fault while it waits for a failover. */
  readonly failoverMs: number;
  /** For one client operation. Absent: the workload's default applies. */
  readonly operationMs?: number;
  /** From the end of an outage until the system serves requests. Absent: the workload's default applies. */
  readonly recoveryMs?: number;
};
