import { appendFileSync, closeSync, openSync, writeFileSync, writeSync } from "node:fs";
import t, { type Test } from "tap";
import { assertionVariable } from "../../interfaces/assertions.ts";
import { addSecret } from "../../interfaces/secrets/secrets.ts";
import { readAssertions } from "../../run/lifecycle/saved/saved-assertions.ts";
import { assertionsResult } from "../../run/verdict/checks/check-assertions.ts";
import { ProgramProcess } from "../../systems/clients/program-process.ts";
import { type AssertionOutput, createCollector, openLocalOutput } from "./collector.ts";
import { parseSdkLine } from "./sdk-line.ts";

const header = '{"antithesis_sdk":{"language":{"name":"Go"}}}\n';

/** A true `always`, unless `fields` say otherwise. */
function line(message: string, fields: object = {}): string {
  const location = { file: "log.go", begin_line: 12 };
  const usual = { hit: true, must_hit: true, assert_type: "always", condition: true };
  return `${JSON.stringify({ antithesis_assert: { ...usual, ...fields, message, location } })}\n`;
}
const failing = { condition: false };
const unreachable = { assert_type: "reachability", must_hit: false };

type Writers = { readonly n1: string; readonly output: AssertionOutput; client(): string };

/** Takes what `write` writes through the collector and the run's folder to the check. */
async function check(t: Test, write: (writers: Writers) => unknown, untilNs = Infinity) {
  const cleanUps: (() => unknown)[] = [];
  const output = await openLocalOutput("test", cleanUps);
  const collector = createCollector({ nodes: output, clients: output }, 0);
  const runDir = t.testdir();
  try {
    const client = () => collector.programEnv()[assertionVariable] ?? "";
    await write({ n1: output.envOf("n1")[assertionVariable] ?? "", output, client });
    await collector.save(runDir);
  } finally {
    for (const cleanUp of cleanUps.toReversed()) await cleanUp();
  }
  return assertionsResult(await readAssertions(runDir), { nodes: ["n1"], untilNs });
}

t.test("a silent node leaves the run vacuous, unless its whole role has no SDK", async (t) => {
  const records = [{ ...parseSdkLine(line("m", {}), false), source: "n1", mono: 0 }];
  const run = { nodes: ["n1", "n2"], untilNs: Infinity };
  t.match(assertionsResult(records, run), { verdict: "vacuous", summary: /^n2 wrote nothing/ });
  t.equal(assertionsResult(records, { ...run, roles: { a: ["n1"], b: ["n2"] } }).verdict, "valid");
});

t.test("only a false always and a reached unreachable are failures", async (t) => {
  const cases = [
    [{}, "always", "true"],
    [failing, "always", "failed"],
    [{ ...failing, hit: false }, "always", "declared"],
    [{ ...failing, must_hit: false }, "always-or-unreachable", "failed"],
    [{ ...failing, assert_type: "sometimes" }, "sometimes", "false"],
    [{ ...failing, assert_type: "reachability" }, "reachable", "true"],
    [unreachable, "unreachable", "failed"],
    [{ ...unreachable, ...failing }, "unreachable", "failed"],
    [{ ...unreachable, hit: false }, "unreachable", "declared"],
  ] as const;
  for (const [fields, kind, outcome] of cases) {
    const expected = { kind, outcome, message: "m", location: "log.go:12" };
    t.same(parseSdkLine(line("m", fields), false), expected);
  }
  const staticBuild = line("Go application under test compiled with CGO enabled", failing);
  t.equal(parseSdkLine(staticBuild, false).kind, "sdk");
  t.equal(parseSdkLine(line("m", { condition: "no" }), false).kind, "lost");
});

t.test("details keep the non-finite numbers of Python and C++, and 64-bit integers", async (t) => {
  const odd =
    '{"a":NaN,"b":18446744073709551615,"c":"NaN","d":0.12345678901234566,"e":[nan,-nan,inf,-inf,"info"]}';
  const parsed = parseSdkLine(line("m", { ...failing, details: "X" }).replace('"X"', odd), false);
  const details =
    '{"a":"NaN","b":"18446744073709551615","c":"NaN","d":0.12345678901234566,"e":["nan","-nan","inf","-inf","info"]}';
  t.equal("details" in parsed && parsed.details, details);
});

t.test("a process that truncates the file erases nothing", async (t) => {
  addSecret('pass"word');
  const result = await check(t, async ({ n1, output, client }) => {
    const first = openSync(n1, "w");
    writeSync(first, header);
    await output.sweep();
    writeSync(first, line("terms grow", { ...failing, details: { login: 'pass"word' } }));
    closeSync(first);
    writeFileSync(n1, header + line("terms grow"));
    writeFileSync(client(), line("no reply", unreachable));
    writeFileSync(client(), header);
  });
  t.equal(result.verdict, "invalid");
  t.same(result.anomalies.map(({ observed, detail }) => [observed, detail]).sort(), [
    [
      'a client program reached the unreachable assertion "no reply" (log.go:12)',
      { kind: "assertion", message: "no reply" },
    ],
    [
      'n1 failed the always assertion "terms grow" (log.go:12)',
      { kind: "assertion", message: "terms grow", details: '{"login":"***"}' },
    ],
  ]);
});

t.test("the limit on records does not drop a failure", async (t) => {
  const flood = Array.from({ length: 10_050 }, (_, at) => line(`m${at}`)).join("");
  const result = await check(t, ({ n1 }) => writeFileSync(n1, flood + line("last", failing)));
  t.equal(result.verdict, "invalid");
  t.match(result.summary, "10,001 assertions: 1 failed, 10,000 passed; the list is incomplete");
  t.match(result.summary, 'n1 failed the always assertion "last" (log.go:12)');
});

t.test("the verdict says what the output proves", async (t) => {
  const cut = (text: string): string => line("m") + text.slice(0, -30);
  const cases = [
    ["no output", "", "vacuous", /Check that the build includes/],
    ["only a header", header, "vacuous", /reached none/],
    ["only a catalog", line("m", { hit: false }), "vacuous", /reached none/],
    ["only unreachables", line("m", { ...unreachable, hit: false }), "valid", /1 passed/],
    ["never true", line("m", { ...failing, assert_type: "sometimes" }), "valid", /1 untested/],
    ["a cut-off success", cut(line("other")), "valid", /1 passed/],
    ["a cut-off failure", cut(line("other", failing)), "unknown", /n1 may have been lost/],
    ["an overwritten line", `${cut(line("other"))}\n${header}`, "unknown", /not valid SDK/],
    ["a failure without a newline", line("m", failing).trim(), "invalid", /1 failed/],
  ] as const;
  for (const [name, text, verdict, summary] of cases) {
    await t.test(name, async (t) => {
      const result = await check(t, ({ n1 }) => appendFileSync(n1, text));
      t.equal(result.verdict, verdict);
      t.match(result.summary, summary);
    });
  }
});

t.test("a silent node is named", async (t) => {
  const { summary } = await check(t, ({ client }) => writeFileSync(client(), line("m")));
  t.equal(summary, "1 assertion: 1 passed; no SDK output from n1");
});

t.test("a failure after more data loss than the system survives does not count", async (t) => {
  const result = await check(t, ({ n1 }) => writeFileSync(n1, line("m", failing)), 1);
  t.same(result.anomalies, []);
});

t.test("a collector that fails makes the check unknown", async (t) => {
  const result = await check(t, ({ output }) => {
    output.finish = () => Promise.reject(new Error("disconnected"));
  });
  t.match(result, { verdict: "unknown", summary: /disconnected/ });
});

t.test("a client program may print the banner of the Python and Java SDKs", async (t) => {
  const problems: string[] = [];
  let print = (_text: string): void => undefined;
  new ProgramProcess({
    command: "client",
    folder: ".",
    env: {},
    log: () => undefined,
    onProblem: (sentence) => problems.push(sentence),
    launch: (_, { onStdout }) => {
      print = onStdout;
      return { write: () => undefined, kill: () => undefined };
    },
  });
  print('Assertion output will be sent to: "/tmp/clients@1.jsonl"\n\nhello\n');
  t.equal(problems.length, 1);
  t.match(problems[0], 'wrote "hello"');
});
