import t from "tap";
import { ClusterError } from "../../../interfaces/errors.ts";
import { namingOverload, type Stall, watchHost } from "./watch-host.ts";

t.test(
  "a node that waited most of a second for a core has stalled, but a node that shared a core has not",
  async (t) => {
    const pids = new Map([
      ["n1", 11],
      ["n2", 12],
    ]);
    const waits = {
      sample: (asked: ReadonlyMap<string, number>) => {
        t.same([...asked.values()], [11, 12, process.pid]);
        return new Map([
          ["n1", 900.4],
          ["n2", 700],
        ]);
      },
    };
    const askCpuWaits = () =>
      new Map([
        ["starved-pod", Promise.resolve(950)],
        ["calm-pod", Promise.resolve(700)],
        ["lost-pod", Promise.reject(new Error("no agent"))],
      ]);
    const stalls: Stall[] = [];
    await new Promise<void>((resolve) => {
      const watch = watchHost(
        () => ({ pids: () => pids, askCpuWaits }),
        (stall) => {
          // The test process itself may be late, which is not a node stall.
          if (stall.node === undefined) return;
          stalls.push(stall);
          if (stalls.length > 1) return;
          // The nodes of one sample are reported one after another.
          setImmediate(() => {
            t.match(watch.stop(), { "cpu steal": /ms$/ });
            resolve();
          });
        },
        waits,
      );
    });
    t.same(stalls, [
      { ms: 900, node: "n1" },
      { ms: 950, node: "starved-pod" },
    ]);
  },
);

t.test("a missed time limit names the overload, and other errors do not", async (t) => {
  const messageOf = (code: ClusterError["code"], lagMs: number) => {
    const read = () => ({ pressurePercent: 99, stealPercent: 0, lagMs, stalledPercent: 0 });
    const failing = Promise.reject(new ClusterError(code, "failed"));
    const meter = { read, addStall: () => undefined, stop: () => undefined };
    return namingOverload(failing, meter).catch(({ message }) => message);
  };
  t.match(
    await messageOf("E_NODE_UNHEALTHY", 300),
    /overloaded .*300 ms.*WHITEWATER_TIMEOUT_SCALE/,
  );
  t.equal(await messageOf("E_NODE_UNHEALTHY", 2), "failed");
  t.equal(await messageOf("E_IMAGE_MISSING", 300), "failed");
});
