import { fileURLToPath } from "node:url";
import t from "tap";
import { processDriver } from "../../drivers/process/process-driver.ts";
import type { Cluster } from "../../interfaces/control.ts";
import { tryFaults } from "./try-faults.ts";

t.test("each fault is really injected, and a fault without an effect is reported", async (t) => {
  const driver = processDriver();
  const cluster = await driver.boot({
    run: `doctor-test-${process.pid}`,
    systemName: "doctor",
    deployment: {
      kind: "program",
      programFile: fileURLToPath(new URL("./clock-program.ts", import.meta.url)),
    },
    options: {},
    nodes: ["n1", "n2"],
    needs: driver.capabilities,
    originNs: Number(process.hrtime.bigint()),
    seed: 1,
    onProgress: () => {},
    signal: new AbortController().signal,
  });
  t.teardown(() => cluster.down());
  const problems = async (tried: Cluster) =>
    Object.fromEntries((await tryFaults(tried)).map(({ fault, problem }) => [fault, problem]));

  const none = { kill: null, pause: null, cut: null, clock: null, "lose-messages": null };
  t.same(await problems(cluster), none);

  const idle = {
    ...cluster.control,
    cut: (_links: unknown, done: (error: null) => void) => done(null),
  };
  t.same(await problems({ ...cluster, control: idle }), {
    ...none,
    cut: "packets still cross a partition",
  });
});
