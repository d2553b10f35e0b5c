import type { Story } from "../../testing/story.ts";
import { type Case, settled } from "./case.ts";

/** n2 votes for n1. Then an earlier write, which has term 1 but not the vote, becomes durable. */
function votedDuringWrite(story: Story): Story {
  return story
    .role("n1", "candidate", 1)
    .vote("n1", "n1")
    .persisted("n1")
    .role("n2", "follower", 1)
    .vote("n2", "n1")
    .say("n2", { kind: "persisted", term: 1, index: 0, durableTerm: 1, votedFor: null });
}

export const elections: readonly Case[] = [
  {
    invariant: "vote-up-to-date",
    name: "a vote for a candidate with a shorter log, although the missing entry is not committed",
    broken: (story) => settled(story).replicate("n1", ["n2"]).elect("n3", 2, ["n2"]),
    says: /^n2 voted for n3 in term 2, although n3's log ended with index 1 of term 1 and its own with index 2/,
    near: (story) => settled(story).replicate("n1", ["n2"]).elect("n2", 2, ["n3"]),
  },
  {
    invariant: "election-safety",
    name: "two leaders of one term, whoever voted for them",
    broken: (story) => story.elect("n1", 1, ["n2"]).role("n3", "leader", 1, "n3"),
    says: /^n3 became leader of term 1, but n1 had already won that term\.$/,
    near: (story) => story.elect("n1", 1, ["n2"]).elect("n3", 2, ["n2"]),
  },
  {
    invariant: "election-safety",
    name: "a follower follows a node other than the leader of its term",
    broken: (story) => settled(story).role("n2", "follower", 1, "n3"),
    says: /^n2 followed n3 in term 1, but the leader of that term was n1\.$/,
    near: (story) => settled(story).role("n2", "follower", 1, "n1").role("n3", "follower", 2, "n2"),
  },
  {
    invariant: "election-majority",
    name: "a vote that is not on disk",
    broken: (story) =>
      story
        .role("n1", "candidate", 1)
        .vote("n1", "n1")
        .persisted("n1")
        .role("n2", "follower", 1)
        .vote("n2", "n1")
        .role("n1", "leader", 1, "n1"),
    says: /^n1 became leader of term 1 while only n1 of 3 voters had a vote/,
    near: (story) => story.elect("n1", 1, ["n2"]),
  },
  {
    invariant: "election-majority",
    name: "a vote that is cast while its term is being written",
    broken: (story) => votedDuringWrite(story).role("n1", "leader", 1, "n1"),
    says: /^n1 became leader of term 1 while only n1 of 3 voters had a vote/,
    // The next write holds the vote and a later term, so no record shows the vote itself on disk.
    near: (story) =>
      votedDuringWrite(story)
        .role("n2", "follower", 2)
        .persisted("n2")
        .role("n1", "leader", 1, "n1"),
  },
  {
    invariant: "one-vote",
    name: "two votes of one incarnation",
    broken: (story) => story.role("n2", "follower", 1).vote("n2", "n1").vote("n2", "n3"),
    says: /^n2 voted for n3 in term 1, but had already voted for n1 in that term\.$/,
    near: (story) =>
      story.role("n2", "follower", 1).vote("n2", "n1").role("n2", "follower", 2).vote("n2", "n3"),
  },
  {
    invariant: "one-vote",
    name: "a vote on disk, and another one after a restart",
    broken: (story) =>
      story
        .role("n2", "follower", 1)
        .vote("n2", "n1")
        .persisted("n2")
        .start("n2")
        .vote("n2", "n3")
        .persisted("n2"),
    says: /^n2 voted for n3 in term 1, but had already voted for n1 in that term\.$/,
    // The first vote was never on disk, so it was never sent.
    near: (story) =>
      story
        .role("n2", "follower", 1)
        .persisted("n2")
        .vote("n2", "n1")
        .start("n2", { votedFor: null })
        .vote("n2", "n3")
        .persisted("n2"),
  },
  {
    invariant: "term-monotone",
    name: "an older term of a node that is up",
    broken: (story) => settled(story).role("n2", "follower", 3).role("n2", "follower", 2),
    says: /^n2 went back from term 3 to term 2\.$/,
    near: (story) => settled(story).role("n2", "follower", 2).role("n2", "follower", 3),
  },
  {
    invariant: "election-majority",
    name: "a majority of the members, not of the nodes",
    broken: (story) => story.config("n1", ["n1", "n2"]).elect("n1", 1, ["n3"]),
    says: /^n1 became leader of term 1 while only n1 of 2 voters had a vote for it on disk\.$/,
    near: (story) => story.config("n1", ["n1"]).elect("n1", 1, []),
  },
];
