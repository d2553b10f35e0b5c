import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { formatOp } from "porcupine-ts/internal";
import t from "tap";
import { checkedHistory, staleRead } from "../../../../reports/testing/checked-history.ts";
import { sequentialHistory } from "../../../run/testing/sequential-history.ts";
import { createOutput } from "../../terminal/output.ts";
import { callCli } from "../../testing/call-cli.ts";
import { CheckReports } from "./check-report.ts";

const checked = checkedHistory(staleRead(), "linearizable", { model: "register" });

function reportsTo(path: string, names: readonly string[]) {
  const printed: string[] = [];
  const stream = { write: (text: string) => printed.push(text) };
  const output = createOutput({ stdout: stream, stderr: stream });
  return { reports: new CheckReports(path, names, output), printed };
}

t.test("the report of one history is written to the path, in a new folder", async (t) => {
  const path = join(t.testdir(), "new", "out.html");
  const { reports, printed } = reportsTo(path, ["a.edn"]);
  t.equal(await reports.add(checked), path);
  t.equal(await reports.finish(0), 0);
  t.match(readFileSync(path, "utf8"), "<title>invalid: Stale read");
  t.match(printed, [/Report +\S*out\.html/]);
});

t.test("several histories get an index, even if they have the same name", async (t) => {
  const folder = t.testdir();
  const names = ["a/h #1.edn", "b/h #1.edn", "<broken>"];
  const { reports } = reportsTo(join(folder, "out.html"), names);
  for (const name of names.slice(0, 2)) await reports.add({ ...checked, name });
  await reports.finish(1);
  const index = readFileSync(join(folder, "out.html"), "utf8");
  const links = [...index.matchAll(/<a href="(.*?)"/g)].map(([, link = ""]) => link);
  t.same(links, ["out-files/h%20%231.html", "out-files/h%20%231-2.html"]);
  t.ok(links.every((link) => existsSync(join(folder, decodeURIComponent(link)))));
  t.match(index, "3 histories: 2 invalid, 1 unreadable");
  t.notMatch(index, "<broken>");
});

t.test("a failed write is an error that hides no anomaly and destroys no history", async (t) => {
  const other = join(t.testdir({ "other.edn": "{}" }), "other.edn");
  const cases = [
    [other, "is not a report"],
    [join(other, "out.html"), "part of its path is a file"],
  ] as const;
  for (const [path, problem] of cases) {
    const { reports, printed } = reportsTo(path, ["a.edn"]);
    t.equal(await reports.add(checked), null);
    t.match(printed, [problem]);
    t.same([await reports.finish(1), await reports.finish(0)], [1, 69]);
  }
  t.equal(readFileSync(other, "utf8"), "{}");
  t.throws(() => reportsTo("a.html", ["./a.html"]), /would overwrite the history/);
  t.throws(() => reportsTo("--json", ["a.edn"]), /takes a file name/);
});

for (const [title, last] of [
  ["Stale read", [1]],
  ["Lost write", []],
] as const) {
  t.test(`the terminal and the report agree on "${title}" in a set`, async (t) => {
    const ops = sequentialHistory([
      ["add", 1],
      ["read", null, []],
      ["read", null, [...last]],
    ]);
    const folder = t.testdir({ "h.jsonl": `${ops.map(formatOp).join("\n")}\n` });
    const [file, report] = [join(folder, "h.jsonl"), join(folder, "h.html")];
    const { stdout } = await callCli("check", file, "--model", "set", "--report", report);

    t.match(stdout, `\n  ${title}`);
    t.match(readFileSync(report, "utf8"), `<title>invalid: ${title}`);
  });
}

t.test("the terminal names a list's rollback as the report does", async (t) => {
  const ops = sequentialHistory([
    ["append", 1],
    ["read", null, [1]],
    ["append", 2],
    ["read", null, [2]],
  ]);
  const folder = t.testdir({ "h.jsonl": `${ops.map(formatOp).join("\n")}\n` });
  const { stdout } = await callCli("check", join(folder, "h.jsonl"), "--model", "append-list");

  t.match(stdout, "\n  Lost write");
});
