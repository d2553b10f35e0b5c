import { readFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import type { Control, Done } from "../../interfaces/control.ts";
import { runningDriver } from "./external-driver.ts";

const addresses = { n1: { host: "127.0.0.1", port: 1 }, n2: { host: "127.0.0.1", port: 2 } };

function ask(act: (control: Control, done: Done) => void, control: Control): Promise<void> {
  return new Promise((resolve, reject) =>
    act(control, (error) => (error === null ? resolve() : reject(error))),
  );
}

t.test("only faults that were never healed are healed at the end", async (t) => {
  const log = join(t.testdir({}), "log");
  const say = (word: string) => ({
    place: "staging.yaml:5:3",
    script: (node: string) => `echo ${word} ${node} >>${log}`,
  });
  const resume = { place: "staging.yaml:8:3", script: () => "echo no such unit >&2; exit 3" };
  const commands = { kill: say("kill"), start: say("start"), pause: say("pause"), resume };
  const deployment = { kind: "external", addresses, commands } as const;
  const cluster = await runningDriver(deployment).boot({
    run: "r",
    systemName: "staging",
    nodes: ["n1", "n2"],
    needs: new Set(),
    originNs: 0,
    seed: 1,
    onProgress: () => undefined,
    signal: new AbortController().signal,
    deployment,
  });

  await ask((control, done) => control.kill("n1", done), cluster.control);
  await ask((control, done) => control.pause("n2", done), cluster.control);

  await t.rejects(
    cluster.down(),
    /cleanup failed.*staging.yaml:8:3: resume on n2 exited with code 3: no such unit/,
  );
  t.equal(readFileSync(log, "utf8"), "kill n1\npause n2\nstart n1\n");
});
