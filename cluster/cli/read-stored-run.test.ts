import { readFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { run } from "./library.ts";

t.test("a run's folder is run again with its driver, seed and bug", async (t) => {
  const folder = t.testdir();
  const play = async (name: string, out: string, options = {}) => {
    await run(name, { ...options, out: join(folder, out) });
    const [, ...operations] = readFileSync(join(folder, out, "history.jsonl"), "utf8").split("\n");
    const { bug } = JSON.parse(readFileSync(join(folder, out, "result.json"), "utf8"));
    return { bug, history: operations.join("\n") };
  };
  const first = await play("kvsrv-unreliable", "first", {
    driver: "sim",
    seed: 3,
    bug: "K1",
    duration: "500ms",
  });
  const stored = join(folder, "first");
  t.same(await play(stored, "again"), first);
  t.not((await play(stored, "other", { seed: 4 })).history, first.history, "a flag goes first");
  await t.rejects(run(stored, { system: "other.yaml" }), { message: /first\/workload\.yaml/ });
});
