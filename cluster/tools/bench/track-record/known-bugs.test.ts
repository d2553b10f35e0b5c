import t from "tap";
import { listKnownBugs, pickKnownBugs } from "./known-bugs.ts";

t.test("a workload in a `known` folder is a known bug if it has a control", async (t) => {
  const folder = t.testdir({
    log: {
      "system.yaml": "",
      "late-control.yaml": "",
      known: { "log-1.0.yaml": "", "7.yaml": "", "7-control.yaml": "" },
    },
    "a-queue": { known: { "lost.yaml": "", "lost-control.yaml": "" } },
  });
  const bugs = listKnownBugs(folder);
  const [queue, log] = bugs;
  t.same(bugs, [
    { name: "a-queue/known/lost", control: "a-queue/known/lost-control" },
    { name: "log/known/7", control: "log/known/7-control" },
  ]);
  t.same(pickKnownBugs(bugs, []), bugs);
  t.same(pickKnownBugs(bugs, ["log"]), [log]);
  t.same(pickKnownBugs(bugs, ["log/known/7", "a-queue"]), [queue, log]);
  t.throws(() => pickKnownBugs(bugs, ["log", "etcd"]), /a-queue\/known\/lost, log.* got etcd/);
});

t.test("a workload with trials needs no control", async (t) => {
  const race = "name: race\ntrials: { only: [like+like] }";
  const known = { "race.yaml": race, "race.md": race, "posts.yaml": "# For trials: race.yaml" };
  const folder = t.testdir({ blog: { "all.yaml": race, known } });
  t.same(listKnownBugs(folder), [{ name: "blog/known/race", control: null }]);
});
