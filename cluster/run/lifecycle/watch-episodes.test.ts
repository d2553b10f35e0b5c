import type { Op } from "porcupine-ts";
import t from "tap";
import { EpisodeWatch } from "./watch-episodes.ts";

t.test("a line belongs to the latest episode and step, and has no password", async (t) => {
  const watch = new EpisodeWatch({ groups: [], roles: { api: ["n1"] } });
  const push = (f: string, time: number, value: object) =>
    watch.push({ process: "nemesis", type: "info", f, time, value } as Op);
  watch.onLog("n1", "before any episode");
  push("inject", 1, { id: "kill-1", situation: "1. kill" });
  push("heal", 2, { id: "kill-1" });
  watch.onLog("n1", "connecting to postgres://app:correcthorse@db");
  push("inject", 3, { id: "kill-2", situation: "2. kill" });
  const [first, second] = watch.seen([{ atNs: 4, signal: "exit" }]);

  t.same(first?.lines, [
    { template: "connecting to postgres://app:*@db", actions: 2, role: "api" },
  ]);
  t.match(second, { situation: "2. kill", signals: { length: 1 }, lines: { length: 0 } });
});
