import t from "tap";
import { createVirtualClock } from "../../../nemesis/testing/virtual-clock.ts";
import type { Generator } from "./generator.ts";
import { createWorkers, type Team } from "./workers.ts";

t.test("reopen replaces each client once, and interrupts no operation", async (t) => {
  const clock = createVirtualClock();
  const ignore = (): void => undefined;
  const opened: number[] = [];
  const workers = createWorkers({
    ...{ clock, timeoutMs: 100, originNs: 0, record: ignore },
    generator: { observe: ignore, replaceBlocked: ignore } as unknown as Generator,
    openClient: (process) => {
      opened.push(process);
      return { close: ignore, invoke: (_, done) => clock.setTimer(10, () => done({ type: "ok" })) };
    },
  });
  const team = { group: { name: "" } } as Team;
  const [idle, busy] = [workers.add(team), workers.add(team)];
  workers.perform(idle, { f: "read" }, ignore);
  clock.run(20);
  workers.perform(busy, { f: "read" }, ignore);

  workers.reopen();
  for (const worker of [idle, busy, idle, busy]) {
    workers.perform(worker, { f: "read" }, ignore);
    clock.run(20);
  }

  t.same(opened, [0, 1, 2, 3]);
  t.same(workers.counts(), { ok: 6, fail: 0, info: 0 });
});
