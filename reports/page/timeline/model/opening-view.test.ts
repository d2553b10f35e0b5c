import t from "tap";
import { homeOf, type Run } from "./opening-view.ts";

const homeAt = (at: number) =>
  homeOf({ endNs: 35e9, focuses: [{ at, operations: [] }] } as unknown as Run, 0);

t.test(
  "the timeline opens near an anomaly, even one from before or after the history",
  async (t) => {
    t.same(homeAt(10e9), { from: 8.5e9, to: 11.5e9 });
    t.same(homeAt(-0.033e9), { from: 0, to: 3e9 });
    t.same(homeAt(36e9), { from: 32e9, to: 35e9 });
  },
);
