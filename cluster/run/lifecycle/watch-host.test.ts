import t from "tap";
import { type Stall, watchHost } from "./watch-host.ts";

t.test(
  "a node that waited most of a second for a core has stalled, but a node that shared a core has not",
  async (t) => {
    const pids = new Map([
      ["n1", 11],
      ["n2", 12],
    ]);
    const waits = {
      look: (asked: ReadonlyMap<string, number>) => {
        t.same(asked, pids);
        return new Map([
          ["n1", 900.4],
          ["n2", 700],
        ]);
      },
    };
    const stalls: Stall[] = [];
    await new Promise<void>((resolve) => {
      const watch = watchHost(
        () => pids,
        (stall) => {
          // The test process itself may be late, which is not a node stall.
          if (stall.node === undefined) return;
          stalls.push(stall);
          // The nodes of one sample are reported one after another.
          setImmediate(() => {
            t.match(watch.stop(), { "cpu steal": /ms$/ });
            resolve();
          });
        },
        waits,
      );
    });
    t.same(stalls, [{ ms: 900, node: "n1" }]);
  },
);
