import t from "tap";
import { loadRegistries } from "../../cluster/registry/registry.ts";
import { loadSchedule } from "../../workloads/reader/load-schedule.ts";
import { loadWorkload } from "../../workloads/reader/load-workload.ts";
import { faultKinds } from "../plan/fault-kinds.ts";

const registries = await loadRegistries();

t.test("late-answers is the same schedule as delayed-messages", async (t) => {
  const load = (file: string) =>
    loadSchedule({ file, text: registries.schedules.get(file) ?? "" }, registries);
  t.same(load("late-answers"), load("delayed-messages"));
});

t.test("every named schedule loads without a warning, by the name of its file", async (t) => {
  t.ok(registries.schedules.has("none") && registries.schedules.has("everything"));
  for (const [name, text] of registries.schedules) {
    t.match(text, `name: ${name}\n`);
    const { nemesis } = loadWorkload({
      file: "w.yaml",
      text: `name: w
subject: raft-kv
duration: 60s
operations: [{ f: get }]
check: [{ checker: linearizable, model: versioned-kv }]
nemesis: ${name}
`,
      registries,
      onWarning: (warning) => t.fail(warning),
    });
    t.equal(faultKinds(nemesis).length > 0, name !== "none", name);
  }
});
