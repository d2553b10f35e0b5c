import t from "tap";
import type { BugRepro } from "../../../interfaces/bug-repro.ts";
import { runRepro } from "../../simulator/bug-reproductions/run-repro.ts";
import { repros } from "./repros.ts";
import { system } from "./system.ts";

t.test("repeats of old messages do not keep a session alive", async (t) => {
  const dropSession = repros["Z4"] as BugRepro;
  const repro: BugRepro = {
    ...dropSession,
    script(stage) {
      stage.shape(["n2"], ["n1"], { repeatEveryMs: 50 });
      dropSession.script(stage);
    },
  };
  for (const seed of [1, 2, 3])
    t.same(runRepro({ repro, system, bug: null, seed }), { isSetUp: true, findings: [] });
});
