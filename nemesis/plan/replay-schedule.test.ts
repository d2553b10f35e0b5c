import t from "tap";
import type { ScriptStep } from "./nemesis-spec.ts";
import { replaySchedule } from "./replay-schedule.ts";

const instance = { targets: ["n1"], detail: { shape: "isolate" }, effect: { down: ["n1"] } };

t.test(
  "a script runs unchanged, and a fault that it never heals lasts until the end of the run",
  async (t) => {
    const script: ScriptStep[] = [
      { atMs: 4000, action: "inject", id: "p1", fault: "pause", instance },
      { atMs: 2000, action: "inject", id: "k1", fault: "kill", instance },
      { atMs: 9000, action: "heal", id: "p1" },
    ];
    t.same(replaySchedule(script, 60_000), [
      { ...script[1], fromMs: 2000, untilMs: 60_000, instance },
      { ...script[0], fromMs: 4000, untilMs: 9000, instance },
    ]);
  },
);
