/** The waits with which an exploration learns the calls and the background work of an application, in milliseconds. */
export const waitsMs = {
  /** Between two reads of the proxy's log. */
  log: 20,
  /** The same in a wait that begins with `drained`. Its first read may be its last, and must have all calls. */
  logAfterDrain: 40,
  /** Before the first long observation: how long the idle application is watched for its polls. */
  idle: 2500,
  /** A call that takes longer in an idle application waits for work, as a blocking pop does. */
  longPoll: 400,
  /** The gap before a control. Background work that starts right after the setup would otherwise pass for a part of the operation. */
  still: 10,
  /** Between two snapshots that follow the steps of background work. */
  reread: 10,
  /** Background work that nothing hints at must start this soon after the response. */
  soon: 100,
  /** The longest wait for the next poll of a worker. */
  nextPoll: 3000,
  /** Background work has ended after this gap. Queues often collect their jobs for a second. */
  quiet: 1200,
  /** The same once `drained` holds. */
  quietAfterDrain: 150,
  /** The longest wait for background work. */
  work: 5000,
} as const;
