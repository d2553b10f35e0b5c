import { join } from "node:path";
import t from "tap";
import { trueClock } from "../simulator/world/clocks.ts";
import { EventQueue } from "../simulator/world/event-queue.ts";
import { DataDirectory } from "./data-directory.ts";
import { load } from "./load.ts";
import { prepare } from "./prepare.ts";

t.test("nodes that start together read different times, and lose no input", async (t) => {
  const folder = t.testdir({
    "main.cjs": `const times = [Date.now(), process.hrtime.bigint(), performance.now()];
      process.stdin.on("data", () => console.log(times.join("\\n")));`,
  });
  const guests = load(await prepare(join(folder, "main.cjs"), folder))();
  const queue = new EventQueue();
  const times = new Set<string>();
  const host = {
    args: [],
    clock: trueClock({ queue, running: null }),
    data: new DataDirectory(),
    stdout: (line: string) => times.add(line),
    stderr: () => {},
    ended: () => {},
  };
  host.clock.setTimer(0, () => {
    const nodes = Array.from({ length: 26 }, (_, seed) => guests.start({ ...host, seed }));
    for (const node of nodes) node.input("init");
    nodes[3]?.kill();
  });
  await new Promise((resolve) => setImmediate(() => resolve(guests.pace(queue.stepsUntil(1e9)))));
  guests.close();
  t.equal(times.size, 25 * 3);
});
