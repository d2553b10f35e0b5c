import { hashAt, type Story } from "../../testing/story.ts";
import { type Case, settled, three } from "./case.ts";

/** Like `settled`, with index 1 applied on every node. */
function executed(story: Story): Story {
  settled(story).commit("n2", 1).commit("n3", 1);
  for (const node of three) story.apply(node, 1, hashAt(1, 1));
  return story;
}

/** n2 has saved its state after index 1 and again after index 2. */
function snapshotTwice(story: Story): Story {
  return executed(story)
    .snapshot("n2", 1, 1, 77)
    .replicate("n1", ["n2"])
    .commit("n1", 2)
    .commit("n2", 2)
    .apply("n2", 2, hashAt(2, 1))
    .snapshot("n2", 2, 1, 78);
}

export const snapshots: readonly Case[] = [
  {
    invariant: "equal-state",
    name: "a state machine restores a different state than the snapshot has",
    broken: (story) =>
      settled(story).snapshot("n2", 1, 1, 7).say("n2", { kind: "restored", index: 1, hash: 8 }),
    says: /^n2 restored the snapshot at index 1, but its state then differed/,
    near: (story) =>
      settled(story).snapshot("n2", 1, 1, 7).say("n2", { kind: "restored", index: 1, hash: 7 }),
  },
  {
    invariant: "equal-state",
    name: "two states at one index",
    broken: (story) => executed(story).snapshot("n1", 1, 1, 77).snapshot("n2", 1, 1, 78),
    says: /^n2 and n1 had different snapshots at index 1\.$/,
    near: (story) => executed(story).snapshot("n1", 1, 1, 77).snapshot("n2", 1, 1, 77),
  },
  {
    invariant: "equal-state",
    name: "a snapshot that holds the state of an earlier one",
    broken: (story) => snapshotTwice(story).start("n2", { hash: 77 }),
    says: /^n2 started from a snapshot at index 2 that contained the state after index 1, so entry 2 was missing\.$/,
    // The later snapshot did not reach the disk.
    near: (story) => snapshotTwice(story).start("n2", { snapshotIndex: 1, hash: 77 }),
  },
  {
    invariant: "equal-state",
    name: "a snapshot that holds a state that the node never saved",
    broken: (story) => snapshotTwice(story).start("n2", { hash: 79 }),
    says: /^n2 started from a snapshot at index 2 that contained a different state than it had saved\.$/,
    near: (story) => snapshotTwice(story).start("n2"),
  },
  {
    invariant: "state-machine-safety",
    name: "a snapshot that ends with another entry than the committed one",
    broken: (story) => executed(story).snapshot("n1", 1, 2, 77),
    says: /^n1's snapshot ended with index 1 of term 2, but the committed entry at that index is from term 1\.$/,
    near: (story) => executed(story).snapshot("n1", 1, 1, 77),
  },
  {
    invariant: "commit-majority",
    name: "a snapshot of uncommitted entries",
    broken: (story) => executed(story).append("n1", 1).snapshot("n1", 2, 1, 77),
    says: /^n1 had a snapshot at index 2, but no leader had committed beyond index 1\.$/,
    near: (story) =>
      executed(story)
        .replicate("n1", ["n2"])
        .commit("n1", 2)
        .apply("n1", 2, hashAt(2, 1))
        .snapshot("n1", 2, 1, 77)
        .snapshot("n3", 2, 1, 77),
  },
  {
    invariant: "apply-order",
    name: "a snapshot that is older than the applied index",
    broken: (story) =>
      executed(story)
        .replicate("n1", ["n2"])
        .commit("n1", 2)
        .apply("n1", 2, hashAt(2, 1))
        .snapshot("n1", 1, 1, 77),
    says: /^n1 went back to a snapshot at index 1 after it had applied index 2\.$/,
    // A restarted node starts from the snapshot and applies the rest again.
    near: (story) =>
      executed(story)
        .snapshot("n2", 1, 1, 77)
        .replicate("n1", ["n2"])
        .commit("n1", 2)
        .commit("n2", 2)
        .apply("n2", 2, hashAt(2, 1))
        .start("n2")
        .commit("n2", 2)
        .apply("n2", 2, hashAt(2, 1)),
  },
  {
    invariant: "log-matching",
    name: "a log that is kept after a conflicting snapshot",
    broken: (story) =>
      executed(story)
        .append("n1", 1, 2)
        .append("n3", 1, 2)
        .elect("n2", 2, ["n1"])
        .truncate("n1", 2, 1)
        .replicate("n2", ["n1"])
        .commit("n2", 2)
        .role("n3", "follower", 2)
        .snapshot("n3", 2, 2, 77),
    says: /^n3 kept its log from index 3, although that log conflicts with its snapshot at index 2 of term 2/,
    near: (story) =>
      executed(story)
        .append("n1", 1, 2)
        .append("n3", 1, 1)
        .elect("n2", 2, ["n1"])
        .truncate("n1", 2, 1)
        .replicate("n2", ["n1"])
        .commit("n2", 2)
        .role("n3", "follower", 2)
        .snapshot("n3", 2, 2, 77)
        .persisted("n3", 1)
        // The snapshot did not reach the disk.
        .start("n3", { last: 2, lastTerm: 1, snapshotIndex: 0, snapshotTerm: 0 }),
  },
];
