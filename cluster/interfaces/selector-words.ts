/** How a schedule chooses the targets of a fault. The surplus is as many followers as the cluster can lose and keep a quorum. */
export const selectors = [
  "leader",
  "follower",
  "minority",
  "majority",
  "random",
  "all",
  "first-surplus",
  "last-surplus",
] as const;

/** What other protocols call their leader. */
export const leaderNames: readonly string[] = ["coordinator", "primary", "master"];

/** The words that a schedule never reads as the name of a node or service. */
export const reservedNames: readonly string[] = [
  ...[...selectors, ...leaderNames, "each", "event-node"],
  ...["old-leader", "new-leader", "other-follower"],
];
