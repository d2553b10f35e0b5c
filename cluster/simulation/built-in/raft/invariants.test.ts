import t from "tap";
import { EntryTable } from "./invariants/entry-table.ts";
import { settled, three } from "./invariants/testing/case.ts";
import { commits } from "./invariants/testing/commits.ts";
import { elections } from "./invariants/testing/elections.ts";
import { logs } from "./invariants/testing/logs.ts";
import { members } from "./invariants/testing/members.ts";
import { snapshots } from "./invariants/testing/snapshots.ts";
import { starts } from "./invariants/testing/starts.ts";
import { invariants } from "./invariants.ts";
import { hashAt, nothing, Story } from "./testing/story.ts";

// For each invariant, one trace that violates it and a similar trace that is correct.

const cases = [...elections, ...logs, ...starts, ...commits, ...members, ...snapshots];

t.test("every invariant has a trace that breaks it", async (t) => {
  const covered = [...new Set(cases.map(({ invariant }) => invariant))].sort();
  t.same(covered, Object.keys(invariants).sort());
});

for (const { invariant, name, broken, says, near } of cases) {
  t.test(`${invariant}: ${name}`, async (t) => {
    // The other stories choose their voters freely, to reach states that correct votes would prevent.
    const foundIn = (story: Story) =>
      story.invariants
        .violations()
        .filter((one) => one.invariant !== "vote-up-to-date" || invariant === one.invariant);
    const found = foundIn(broken(new Story(three)));
    t.match(found[0], { invariant, sentence: says });
    t.ok((found[0]?.context.length ?? 0) > 0, "with what led to it");
    t.same(foundIn(near(new Story(three))), [], "nearly, and correct");
  });
}

t.test("a disk that is declared as replaced causes no violation", async (t) => {
  const wiped = settled(new Story(three));
  wiped.invariants.forgive("n3");
  wiped.start("n3", nothing);
  wiped.elect("n2", 2, ["n1"]).role("n3", "follower", 1).vote("n3", "n2").persisted("n3");
  wiped.append("n3", 1).persisted("n3").role("n3", "follower", 2, "n2");
  t.same(wiped.invariants.violations(), []);
});

t.test("a leader deposed by a snapshot is not blamed for its membership change", async (t) => {
  const story = settled(new Story(three)).elect("n2", 2, ["n1"]);
  story.say("n2", { kind: "config", term: 3, index: 9, voters: three, learners: [] });
  story.role("n2", "follower", 3, "n3");
  t.same(story.invariants.violations(), []);
});

t.test("a vote also counts if it reaches the disk with a vote of a later term", async (t) => {
  const story = new Story(three);
  story.role("n1", "candidate", 1).vote("n1", "n1").persisted("n1");
  story.role("n2", "follower", 1).vote("n2", "n1").role("n2", "follower", 2).vote("n2", "n3");
  story.persisted("n2").role("n1", "leader", 1, "n1");
  t.same(story.invariants.violations(), []);
});

t.test("a deposed leader may overwrite an entry that only a later term committed", async (t) => {
  const story = new Story(["n1", "n2", "n3", "n4", "n5"]);
  story.elect("n1", 1, ["n2", "n3"]).replicate("n1", ["n2"]);
  story.elect("n5", 2, ["n3", "n4"]).replicate("n5", []);
  story.elect("n2", 3, ["n3", "n4"]).append("n3", 1).append("n4", 1);
  story.replicate("n2", ["n3", "n4"]).commit("n2", 2);
  story.role("n1", "follower", 2, "n5").truncate("n1", 1, 0).append("n1", 2);
  t.same(story.invariants.violations(), []);
  story.truncate("n3", 1, 0);
  t.match(story.invariants.violations(), [{ invariant: "committed-kept", nodes: ["n3"] }]);
});

t.test("the entry table knows nothing about an index that makes it grow", async (t) => {
  const table = new EntryTable();
  for (let index = 1; index <= 1024; index++) table.commit(index, 3);
  table.forget(900);
  t.equal(table.committedTerm(1025), 0);
  t.equal(table.committedTerm(1024), 3);
});

t.test("one-vote: a vote is not taken back within its term", async (t) => {
  const story = new Story(three);
  story.role("n1", "candidate", 1).vote("n1", "n1").persisted("n1");
  story.say("n1", { kind: "persisted", term: 1, index: 0, durableTerm: 1, votedFor: null });
  t.match(story.invariants.violations(), [{ invariant: "one-vote", nodes: ["n1"], term: 1 }]);
});

t.test("a disk with declared faults may lose any data", async (t) => {
  const story = settled(new Story(three));
  story.invariants.forgive("n3");
  story.start("n3", { last: 0, lastTerm: 0 }).append("n3", 1).persisted("n3");
  t.same(story.invariants.violations(), []);
});

t.test("draws no conclusions from missing trace lines", async (t) => {
  const story = settled(new Story(three));
  story.invariants.missing("n2");
  // In the missing lines, n2 was elected, appended index 2 and committed it.
  story.append("n3", 2).persisted("n3").role("n3", "follower", 2).commit("n3", 2);
  story.say("n2", { kind: "append", term: 2, index: 3, count: 1, hashes: [hashAt(3, 2)] });
  story.say("n2", {
    kind: "apply",
    term: 2,
    index: 3,
    count: 1,
    hashes: [hashAt(3, 2)],
    replies: [0],
  });
  t.same(story.invariants.violations(), []);

  story.append("n3", 2, 1, 8);
  t.match(story.invariants.violations(), [{ invariant: "log-matching", index: 3 }]);
});
