import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { checkers } from "porcupine-ts";
import t from "tap";
import { classes } from "../../../../reports/explanation/anomaly-classes.ts";
import { loadRegistries } from "../../../simulation/registry/registry.ts";
import { readSystem } from "../../../systems/read-system.ts";
import { runCli, type startCli } from "../../testing/cli.ts";
import { measurePublished, stages } from "./measure-published.ts";
import { type Evidence, findingsOf, listPublishedBugs, publishedFile } from "./published-bugs.ts";
import { readPlan } from "./run-published.ts";
import { runStageIn } from "./run-stage.ts";

const bug = { name: "b", source: "url", affected: "1.0", control: "1.1", classes: ["lost-write"] };

function showing(anomaly: object, stats = {}, faults: object[] = []): Evidence {
  const checks = [{ verdict: "invalid", anomalies: [anomaly], stats }];
  return { verdict: "invalid", checks, faults } as unknown as Evidence;
}

/** `ends` has the anomaly or the exit code of each `SYSTEM STAGE SEED` that is not valid. */
function measure(ends: Record<string, string | number>, seeds = [1], needsDamage = false) {
  return measurePublished({ ...bug, needsDamage }, { stages, seeds }, async (job, onRun) => {
    const end = ends[`${job.system} ${job.stage} ${job.seed}`] ?? 0;
    if (typeof end === "number") return end;
    onRun(
      showing({ kind: end }, {}, job.system === "b" ? [{ effect: { damaged: ["n1"] } }] : []),
      7,
    );
    return 1;
  });
}

t.test("the stages stop at the bug but not at another, and the control runs once", async (t) => {
  const ends = {
    "b run 1": "stale-read",
    "b explore 1": "lost-write",
    "b explore 2": "lost-write",
  };
  t.same(await measure(ends, [1, 2]), {
    code: 0,
    lines: [
      "b: 1.0 (url)",
      "  seed 1, run: not found (invalid); other findings: stale-read",
      "  seed 1, explore: found after 7 s",
      "  seed 2, run: not found (valid)",
      "  seed 2, explore: found after 7 s",
      "  found with 2 of 2 seeds",
      "  control (1.1), explore: not found (valid)",
    ],
  });
});

t.test("success needs a found bug and a valid control", async (t) => {
  t.has(await measure({}), { code: 1 });
  t.has(await measure({ "b-control try 1": 69, "b-control try 2": 69 }), { code: 69 });
  t.has(await measure({ "b try 1": 69, "b run 1": "lost-write" }), { code: 0 });
  t.has(await measure({ "b run 1": 3, "b explore 1": 3, "b campaign 1": 3 }), { code: 3 });
  for (const [end, code] of [
    ["lost-write", 1],
    ["stale-read", 3],
    [2, 2],
  ] as const)
    t.has(await measure({ "b run 1": "lost-write", "b-control run 1": end }, [1], true), { code });
});

t.test("a symptom is a class, with the output or the damage that its row asks for", async (t) => {
  const isBug = (run: Evidence, row: object) => findingsOf(run, { ...bug, ...row })[0]?.isBug;
  t.ok(
    isBug(showing({ kind: "unordered", isolation: { name: "G2-item" } }), {
      classes: ["write-skew"],
    }),
  );
  const crash = showing({ kind: "gave-up" }, { lastLines: { n1: ["panic: no log"] } });
  t.ok(isBug(crash, { classes: ["gave-up"], prints: "no log" }));
  t.notOk(isBug(crash, { classes: ["gave-up"], prints: "no space" }));
  const loss = showing({ kind: "lost-write", reason: "lost k1" });
  t.same([isBug(loss, { says: "lost k\\d" }), isBug(loss, { says: "lost the" })], [true, false]);
  t.notOk(isBug(showing({ kind: "lost-write" }), { needsDamage: true }));
  t.notOk(isBug({ ...showing({ kind: "lost-write" }), verdict: "unknown" }, {}));
});

t.test("the arguments select stages and seeds, and held-out bugs only by name", async (t) => {
  const plan = readPlan(["--only", "explore,run", "--seed", "4", "--runs", "2"]);
  t.same(
    [plan.stages, plan.seeds],
    [
      ["run", "explore"],
      [4, 5],
    ],
  );
  t.notMatch(plan.bugs.map(({ name }) => name).join(), "held-out");
  t.equal(readPlan(["held-out"]).bugs.length, 4);
  t.throws(() => readPlan(["--only", "rn"]), /--only: expected/);
});

t.test("a campaign is interrupted when one of its runs is enough", async (t) => {
  const root = t.testdir();
  const out = join(root, "b/seed-2/campaign/runs/one");
  const briefly = ["--nemesis", "none", "--duration", "500ms"];
  await runCli("run", "sim-default", ...briefly, "--driver", "sim", "--out", out);
  t.capture(console, "log");
  const start = (args: readonly string[]) => {
    t.match(args.join(" "), "--budget 15m --seeds 2000..2999");
    const child = { kill: () => {} };
    const ended = new Promise((done) => {
      child.kill = () => done({ code: 1, stdout: "", stderr: "" });
    });
    return { child, ended } as ReturnType<typeof startCli>;
  };
  let runs = 0;
  const job = { system: "b", stage: "campaign", seed: 2 } as const;
  t.same([await runStageIn(root, start)(job, () => ++runs > 0), runs], [1, 1]);
});

t.test("each row has known classes, and two valid system files", async (t) => {
  const { models } = await loadRegistries();
  const known = Object.assign(
    {},
    classes,
    ...Object.values(checkers).map((one) => one.anomalyClasses),
  );
  for (const { name, system: files = name, classes: named } of listPublishedBugs(true)) {
    t.ok(
      named.every((one) => one in known),
      name,
    );
    for (const file of [files, `${files}-control`].map(publishedFile)) {
      t.doesNotThrow(() => readSystem(file, models), file);
      // Reading a system file does not check the paths in its commands.
      for (const path of readFileSync(file, "utf8").match(/\.\.\/\S+/g) ?? [])
        t.ok(existsSync(join(dirname(file), path)), path);
    }
  }
});
