import type { Story } from "../../testing/story.ts";
import { type Case, settled, three } from "./case.ts";

const two = ["n1", "n2"];

/** n1 has appended the removal of n3 at index 2, and uses it. */
function removing(story: Story): Story {
  return settled(story.boot("n1", three)).appendMembers("n1", 1, two).config("n1", two);
}

/** The removal is committed, and n3 has received it in a snapshot. */
function compacted(story: Story): Story {
  removing(story).persisted("n1").appendMembers("n2", 1, two).config("n2", two).persisted("n2");
  return story.commit("n1", 2).snapshot("n3", 2, 1, 7);
}

/** A new leader has replaced the removal in n1's log. */
function truncated(story: Story): Story {
  removing(story).persisted("n1").elect("n2", 2, ["n3"]).append("n2", 2);
  return story.role("n1", "follower", 2, "n2").truncate("n1", 2, 1).append("n1", 2);
}

export const members: readonly Case[] = [
  {
    invariant: "members-from-log",
    name: "a node keeps a membership whose entry was truncated",
    broken: (story) => truncated(story).persisted("n1"),
    says: /^n1 used the voters n1, n2, but the initial configuration has the voters n1, n2, n3\.$/,
    near: (story) => truncated(story).config("n1", three).persisted("n1"),
  },
  {
    invariant: "members-from-log",
    name: "a node ignores the membership in a snapshot that it received",
    broken: (story) => compacted(story).persisted("n3"),
    says: /^n3 used the voters n1, n2, n3, but its latest membership entry \(index 2\) has the voters n1, n2\.$/,
    near: (story) => compacted(story).config("n3", two).persisted("n3"),
  },
  {
    invariant: "members-from-log",
    name: "a node returns to the initial membership after a restart",
    broken: (story) =>
      removing(story).persisted("n1").start("n1").boot("n1", three).persisted("n1"),
    says: /^n1 used the voters n1, n2, n3, but its latest membership entry/,
    near: (story) => removing(story).start("n1", { last: 1 }).boot("n1", three).persisted("n1"),
  },
  {
    invariant: "commit-majority",
    name: "a leader commits with a majority of voters that its log does not list",
    broken: (story) =>
      settled(story.boot("n1", three)).replicate("n1", []).config("n1", ["n1"]).commit("n1", 2),
    says: /^n1, leader of term 1, committed index 2 while only n1 of 3 voters/,
    near: (story) => settled(story.boot("n1", three)).replicate("n1", ["n2"]).commit("n1", 2),
  },
  {
    invariant: "election-majority",
    name: "a candidate wins with a majority of voters that its log does not list",
    broken: (story) =>
      story
        .boot("n1", three)
        .role("n1", "candidate", 1)
        .vote("n1", "n1")
        .persisted("n1")
        .config("n1", ["n1"])
        .role("n1", "leader", 1, "n1"),
    says: /^n1 became leader of term 1 while only n1 of 3 voters/,
    near: (story) => story.boot("n1", ["n1"]).elect("n1", 1, []),
  },
  {
    invariant: "members-one-by-one",
    name: "a leader removes two voters at once",
    broken: (story) => settled(story.boot("n1", three)).appendMembers("n1", 1, ["n1"]),
    says: /changed the membership at index 2 by more than one voter \(n2, n3\)\.$/,
    near: removing,
  },
  {
    invariant: "members-one-by-one",
    name: "a leader changes the membership before it has committed an entry of its term",
    broken: (story) => settled(story).elect("n2", 2, ["n1"]).change("n2", ["n1", "n2"]),
    says: /^n2, leader of term 2, changed the membership at index \d+ before it had committed an entry/,
    near: (story) => {
      settled(story).elect("n2", 2, ["n1"]).append("n2", 2).append("n1", 2);
      return story.persisted("n2").persisted("n1").commit("n2", 2).change("n2", ["n1", "n2"]);
    },
  },
  {
    invariant: "members-one-by-one",
    name: "a leader changes the membership while the previous change is not committed",
    broken: (story) => settled(story).change("n1", ["n1", "n2"]).change("n1", three),
    says: /^n1, leader of term 1, changed the membership at index 3 before the previous change \(index 2\)/,
    near: (story) => {
      settled(story).change("n1", ["n1", "n2"]).append("n2", 1).persisted("n1").persisted("n2");
      return story.commit("n1", 2).change("n1", three);
    },
  },
];
