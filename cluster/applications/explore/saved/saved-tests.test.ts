import { readFileSync } from "node:fs";
import { basename, join } from "node:path";
import t from "tap";
import { bootsOf, readTests, writeTest } from "./test-files.ts";
import { verdictOf } from "./test-verdicts.ts";

const order = "edit+star@star:api:db:COMMIT 91bc:1:free";
const fault = "pay@api:db:COMMIT a9e0:1:reset-after";
const pair = (name: string, status: string, more = {}) => ({
  name,
  kind: "race",
  operations: name.split("+"),
  trials: 5,
  status,
  ...more,
});

function resultOf(stats: object, more: { checks?: object[]; [key: string]: unknown } = {}) {
  const checks = [{ checker: "trials", stats: { pairs: [], ...stats } }, ...(more.checks ?? [])];
  return { sentence: "", environment: [], interrupted: false, ...more, checks } as never;
}

t.test("a test has the verdict of its own pair", async (t) => {
  const results = [{ causes: ["like+like"], text: "likes was 1" }];
  const result = resultOf({
    pairs: [pair("star+edit", "held"), pair("like+like", "broken")],
    results,
  });
  t.same(verdictOf(order, result), { verdict: "valid", summary: "5 trials did no damage" });
  t.same(verdictOf("like+like", result), { verdict: "invalid", summary: "likes was 1" });
});

t.test("a test that passes mentions the damage that a baseline accepts", async (t) => {
  const results = [{ causes: ["edit+star"], outcome: "accepted" }];
  const { summary } = verdictOf(order, resultOf({ pairs: [pair("edit+star", "held")], results }));
  t.equal(summary, "5 trials did no damage, apart from 1 accepted result");
});

t.test("a test passes only if it could have failed", async (t) => {
  const passed = [pair("edit+star", "held")];
  const cases = [
    ["vacuous", resultOf({})],
    ["vacuous", resultOf({ pairs: [pair("edit+star", "untested", { reason: "no read" })] })],
    ["unknown", resultOf({ pairs: [pair("edit+star", "undecided", { reason: "varies" })] })],
    ["unknown", resultOf({ pairs: passed, doubt: "the application did not boot again" })],
    ["unknown", resultOf({ pairs: passed }, { interrupted: true })],
    ["unknown", resultOf({ pairs: passed }, { environment: ["the disk is full"] })],
    ["unknown", resultOf({ pairs: passed }, { checks: [{ verdict: "invalid", summary: "exit" }] })],
  ] as const;
  for (const [verdict, result] of cases) t.equal(verdictOf(order, result).verdict, verdict);
  const other = pair("like+like", "undecided", { reason: "varies" });
  const doubted = { doubt: "like+like varies", doubtCode: "undecided-result" };
  t.equal(verdictOf(order, resultOf({ pairs: passed, ...doubted })).verdict, "unknown");
  const result = resultOf({ pairs: [...passed, other], ...doubted });
  t.equal(verdictOf(order, result).verdict, "valid", "the doubt of another pair does not count");
});

t.test("a fault's test counts the same fault at the other calls of its operation", async (t) => {
  const faults = [
    { name: fault, status: "held" },
    { name: "pay@api:db:COMMIT a9e0:1:reset-before", status: "undecided" },
    { name: "ship@api:db:COMMIT a9e0:1:reset-after", status: "undecided" },
  ];
  t.equal(verdictOf(fault, resultOf({ faults })).verdict, "valid");
  t.equal(verdictOf(fault, resultOf({ faults: faults.slice(1) })).verdict, "vacuous");
  const moved = { name: "pay@api:cache:DEL:1:reset-after", status: "broken" };
  t.equal(verdictOf(fault, resultOf({ faults: [...faults, moved] })).verdict, "invalid");
});

t.test("a fault on another edge cannot make a test pass, and need not be tested", async (t) => {
  const other = { name: "pay@api:cache:DEL:1:reset-after", caller: "api", callee: "cache" };
  const replaced = { name: "pay@api:db:COMMIT 0000:1:reset-after", caller: "api", callee: "db" };
  const verdictWith = (...faults: object[]) => verdictOf(fault, resultOf({ faults })).verdict;
  const [held, untested] = [{ status: "held" }, { status: "untested" }];
  t.equal(verdictWith({ ...other, ...held }), "vacuous");
  t.equal(verdictWith({ name: fault, ...untested }, { ...replaced, ...held }), "vacuous");
  t.equal(verdictWith({ name: fault, ...held }, { ...other, ...untested }), "valid");
  t.equal(verdictWith({ ...replaced, ...held }, { ...other, ...untested }), "valid");
});

t.test("tests share a boot, unless one pair needs two seeds", async (t) => {
  const root = t.testdir({ "system.yaml": "" });
  const [folder, system] = [join(root, "tests"), join(root, "system.yaml")];
  const save = (only: string, seed: number) => writeTest(folder, { system, only, seed });
  const files = [
    await save(order, 1),
    await save(order, 1),
    await save(order, 2),
    await save(fault, 3),
  ];
  t.same(
    files.map((file) => basename(file)),
    ["edit-star.yaml", "edit-star.yaml", "edit-star-2.yaml", "pay-calls.yaml"],
  );
  t.match(readFileSync(String(files[0]), "utf8"), "system: ../system.yaml\n");
  const boots = bootsOf(readTests([folder, String(files[0])])).map((tests) =>
    tests.map(({ seed }) => seed),
  );
  t.same(boots, [[2, 3], [1]]);
  t.throws(() => readTests([join(root, "none")]), /there is no saved test/);
});
