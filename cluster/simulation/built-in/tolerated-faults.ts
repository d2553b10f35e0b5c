/** The faults that every replicated system tolerates, because they destroy no synced data. */
export const outages: readonly string[] = [
  "clock",
  "clog",
  "crash-point",
  "disk",
  "kill",
  "late-messages",
  "late-requests",
  "lose-messages",
  "lossy-links",
  "partition",
  "pause",
  "power-loss",
  "reset",
  "slow-links",
];
