import { readFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { runCommand } from "./run-command.ts";

const written = (script: string) => ({ place: "staging.yaml:5:3", script: () => script });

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
  const state = (): string => {
    try {
      return readFileSync(`/proc/${pid}/stat`, "utf8").split(" ")[2] ?? "";
    } catch {
      return "gone";
    }
  };
  while (!["gone", "Z"].includes(state())) await new Promise((next) => setTimeout(next, 10));
});

t.test("a command's background processes are not awaited", async () => {
  await runCommand("n1", "start", written("sleep 20 & echo started"));
});
