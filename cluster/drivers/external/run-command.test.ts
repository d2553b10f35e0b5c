import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { runCommand } from "./run-command.ts";

const written = (script: string) => ({ place: "staging.yaml:5:3", script: () => script });

function stateOf(pid: string): string {
  try {
    return readFileSync(`/proc/${pid}/stat`, "utf8").split(" ")[2] ?? "";
  } catch {
    return "gone";
  }
}
const hasEnded = (pid: string): boolean => ["gone", "Z"].includes(stateOf(pid));

t.test("a failed command reports its location, its exit status and its last output", async (t) => {
  const script = "for line in 1 2 3 4 5; do echo $line; done; echo no such server >&2; exit 4";
  await t.rejects(runCommand("n2", "promote", written(script)), {
    message: "staging.yaml:5:3: promote on n2 exited with code 4: 2 | 3 | 4 | 5 | no such server",
  });
});

t.test("a command that never ends is stopped, with its child processes", async (t) => {
  const file = join(t.testdir({}), "pid");
  const script = `echo waiting; sleep 600 & echo $! >${file}; wait`;
  await t.rejects(runCommand("n1", "kill", written(script), 1000), {
    message: "staging.yaml:5:3: kill on n1 did not finish within 1 s and was stopped: waiting",
  });
  const pid = readFileSync(file, "utf8").trim();
  while (!hasEnded(pid)) await new Promise((next) => setTimeout(next, 10));
});

t.test("a command's background processes are neither awaited nor stopped", async (t) => {
  const folder = t.testdir({});
  const [pidFile, asked, reply] = [
    join(folder, "pid"),
    join(folder, "asked"),
    join(folder, "reply"),
  ];
  // The process replies only after the command has returned, and it ends with the test's folder.
  const wait = `while [ -d ${folder} ] && [ ! -e ${asked} ]; do sleep 0.02; done`;
  await runCommand("n1", "start", written(`(${wait}; : >${reply}) & echo $! >${pidFile}`));
  const pid = readFileSync(pidFile, "utf8").trim();
  t.notOk(hasEnded(pid), "it still runs when the command returns");

  writeFileSync(asked, "");
  while (!hasEnded(pid)) await new Promise((next) => setTimeout(next, 10));
  t.ok(existsSync(reply), "it ran to its end");
});
