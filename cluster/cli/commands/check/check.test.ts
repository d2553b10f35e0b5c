import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { execa } from "execa";
import t from "tap";
import { runCli, startCli } from "../../../tools/testing/cli.ts";
import { callCli } from "../../testing/call-cli.ts";

const log = (...lines: readonly string[]): string =>
  lines.map((line) => `0\t${line.replaceAll(" ", "\t")}\n`).join("");
const good = log(":invoke :read nil", ":ok :read 42");
const bad = log(":invoke :write 1", ":ok :write 1", ":invoke :read nil", ":ok :read 2");
const header = '{"whitewater":1,"run":"r","seed":1,"subject":"s","model":"versioned-kv"}\n';
const calls = ["invoke", "ok"].map((type, index) =>
  JSON.stringify({ index, time: index, process: 0, type, f: "write", value: 1 }),
);
const register = ["--model", "register"];

t.test("a history comes from a file, a pipe or standard input", async (t) => {
  const folder = t.testdir({ good });
  const pipe = join(folder, "pipe");
  await execa("mkfifo", [pipe]);
  const begun = [...register, "--initial", "42", "--json"];

  const [file, piped] = await Promise.all([
    callCli("check", join(folder, "good"), ...begun),
    runCli("check", pipe, ...begun),
    writeFile(pipe, good),
  ]);
  const read = await startCli(["check", "-", ...begun], undefined, good).ended;

  for (const [{ code, stdout, stderr }, history] of [
    [file, join(folder, "good")],
    [piped, pipe],
    [read, "-"],
  ] as const) {
    t.equal(code, 0, stderr);
    t.match(JSON.parse(stdout), { verdict: /^valid$/, operationCount: 1, history });
  }
  const torn = await startCli(["check", "-", ...register], undefined, "\u001f\u008b").ended;
  t.equal(torn.code, 64);
  t.notMatch(torn.stderr, /whitewater-/, "where it was kept is nobody's concern");
});

t.test("a run's folder is checked with the model in its result", async (t) => {
  const checks = [{ checker: "stats" }, { checker: "linearizable", stats: { model: "register" } }];
  const run = t.testdir({
    "history.jsonl": `${header}${calls.join("\n")}\n`,
    "result.json": JSON.stringify({ checks }),
  });

  const { code, stdout, stderr } = await callCli("check", run, "--json");

  t.equal(code, 3, stderr);
  t.match(JSON.parse(stdout), { verdict: "vacuous", model: "register", history: run });
});

t.test("a history with fewer operations than result.json records is never valid", async (t) => {
  const stale = [
    ...calls,
    ...calls.map((line) => line.replace('"write","value":1', '"read","value":2')),
  ].map((line, index) => JSON.stringify({ ...JSON.parse(line), index, time: index }));
  const runOf = (lines: readonly string[], ok: number, end = "\n") => ({
    "history.jsonl": `${header}${lines.join("\n")}${end}`,
    "result.json": JSON.stringify({ operations: { ok, fail: 0, info: 0 } }),
  });
  const runs = t.testdir({
    whole: runOf(calls, 1),
    cut: runOf(calls, 2),
    torn: runOf([...calls, '{"index":2,"ti'], 2, ""),
    open: runOf(calls.slice(0, 1), 1),
    empty: { ...runOf([], 1), "history.jsonl": "" },
    stale: runOf(stale, 3),
  });
  const names = ["whole", "cut", "cut/history.jsonl", "torn", "open", "empty", "stale"];

  const all = await callCli(
    "check",
    ...names.map((name) => join(runs, name)),
    ...register,
    "--json",
  );
  const followed = await callCli("check", join(runs, "cut"), ...register, "--follow");

  const missing = (missingLines: number) => ({ verdict: "unknown", stats: { missingLines } });
  t.match(JSON.parse(all.stdout).histories, [
    { verdict: "vacuous" },
    ...[2, 2, 2, 1, 2].map(missing),
    { verdict: "invalid", stats: { missingLines: 2 } },
  ]);
  t.equal(followed.code, 2);
  t.match(followed.stdout, "result.json records 2 operations");
});

t.test("clients with names are checked, and reported by name", async (t) => {
  const lines = [
    ["seeder", "add", 1, 1],
    ["api-1", "read", null, []],
  ].flatMap(([process, f, argument, value]) => [
    JSON.stringify({ process, type: "invoke", f, value: argument }),
    JSON.stringify({ process, type: "ok", f, value }),
  ]);
  const file = join(t.testdir({ named: `${lines.join("\n")}\n` }), "named");

  const text = await callCli("check", file, "--model", "set", "--explain");
  const json = await callCli("check", file, "--checker", "stats", "--json");

  t.equal(text.code, 1);
  t.match(text.stdout, " api-1: read");
  const { operationCount, clientNames } = JSON.parse(json.stdout);
  t.same([operationCount, Object.values(clientNames)], [2, ["seeder", "api-1"]]);
});

t.test(
  "a run's folder is checked at its workload's isolation level, unless another is requested",
  async (t) => {
    const skew = ["x", "y"].flatMap((key, process) => {
      const value = [
        ["r", key === "x" ? "y" : "x", null],
        ["w", key, 1],
      ];
      return ["invoke", "ok"].map(
        (type) => `${JSON.stringify({ process, type, f: "txn", value })}\n`,
      );
    });
    const run = t.testdir({
      "history.jsonl": skew.join(""),
      "workload.yaml":
        "duration: 5s\ncheck: [{ checker: transactions, consistency: snapshot-isolation }]",
    });

    t.match(await callCli("check", run), {
      code: 0,
      stdout: /✓ transactions .*snapshot-isolation/,
    });
    t.match(await callCli("check", run, "--consistency", "serializable"), {
      code: 1,
      stdout: /G2-item/,
    });
  },
);

t.test("several histories have a line each, a summary and the worst exit code", async (t) => {
  const folder = t.testdir({ good, bad });
  const names = ["good", "absent", "bad"].map((name) => join(folder, name));

  const told = await callCli("check", ...names, ...register, "--initial", "42");
  t.equal(told.code, 1);
  t.match(told.stdout, /^ {2}✓ linearizable .*good: .*\n {2}✗ linearizable .*bad: /);
  t.match(told.stdout, /\n3 histories: 1 invalid, 1 valid, 1 unreadable\n$/);
  t.match(told.stderr, /cannot read .*absent/);

  const { stdout } = await callCli("check", ...names, ...register, "--initial", "42", "--json");
  t.match(JSON.parse(stdout), {
    verdict: "invalid",
    histories: [
      { verdict: /^valid$/ },
      { history: names[1], error: String },
      { verdict: "invalid" },
    ],
  });
  const refused = await callCli("check", ...names.slice(0, 2), ...register, "--initial", "42");
  t.equal(refused.code, 64, "what could not be read is not passed over");
});

t.test(
  "transactions are checked against an isolation level, also in a compressed file",
  async (t) => {
    const skew = [
      [
        0,
        "invoke",
        [
          ["r", "x", null],
          ["append", "y", 1],
        ],
      ],
      [
        1,
        "invoke",
        [
          ["r", "y", null],
          ["append", "x", 1],
        ],
      ],
      [
        0,
        "ok",
        [
          ["r", "x", []],
          ["append", "y", 1],
        ],
      ],
      [
        1,
        "ok",
        [
          ["r", "y", []],
          ["append", "x", 1],
        ],
      ],
    ].map(([process, type, value]) => JSON.stringify({ process, type, f: "txn", value }));
    const packed = gzipSync(skew.join("\n"));
    const folder = t.testdir({ packed, torn: packed.subarray(0, 40) });
    const file = join(folder, "packed");

    const strict = await callCli("check", file, "--json");
    const weak = await callCli("check", file, "--consistency", "snapshot-isolation");
    const other = await callCli("check", file, "--model", "append-list");
    const torn = await callCli("check", join(folder, "torn"));

    t.equal(strict.code, 1);
    t.match(JSON.parse(strict.stdout), {
      verdict: "invalid",
      checker: "transactions",
      excluded: ["repeatable-read"],

      strongest: ["strong-snapshot-isolation"],
      anomalies: [{ isolation: { name: "G2-item" } }],
    });
    t.equal(weak.code, 0, weak.stderr);
    t.equal(other.code, 64);
    t.match(other.stderr, /Use the transactions checker/);
    t.equal(torn.code, 64);
    t.match(torn.stderr, /cannot decompress .*torn: /);
  },
);
