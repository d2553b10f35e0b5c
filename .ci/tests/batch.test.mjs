import { spawnSync } from "node:child_process";
import { join } from "node:path";
import t from "tap";
import { Reporter } from "./reporter.mjs";

const source = `import t from "tap";
type Stripped = {
  lines: 3;
};
t.test("asserts", async (t) => t.equal(1, 2));
t.test("throws late", () => void setImmediate(() => { throw new Error("thrown"); }));
t.test("forgets a promise", () => void Promise.reject(new Error("rejected")));
t.test("passes", async (t) => t.pass());
`;

t.test("a failure or an uncaught error names its test and its line in the source", async (t) => {
  const file = join(t.testdir({ "a.ts": source }), "a.ts");
  const args = [...process.execArgv, ".ci/tests/batch.mjs", file];
  const { stdout, status } = spawnSync(process.execPath, args, { encoding: "utf8" });
  const lines = [];
  const reporter = new Reporter((line) => lines.push(line));

  await reporter.read([file], [stdout], status);
  reporter.finish();

  const text = lines.join("\n");
  t.match(text, /asserts > should be equal\n +at \S+a\.ts:5:/);
  t.match(text, /throws late > thrown\n +at \S+a\.ts:6:/);
  t.match(text, /forgets a promise > rejected\n +at \S+a\.ts:7:/);
  t.match(text, /^1 passed, 3 failed/m);
});
