import type { IsolationAnomaly } from "porcupine-ts";
import t from "tap";
import { headOf } from "./explain-by-checker.ts";
import { classOfIsolation } from "./isolation-class.ts";

t.test("an anomaly of a weak level has a class, and keeps its own title", async (t) => {
  const heads = (
    [
      ["fractured-read", "fractured read"],
      ["causality-violation", "causality violation"],
      ["G-single", "read skew"],
    ] as const
  ).map(([name, title]) => {
    const rest = { effect: "", excludes: [], transactions: [], cycle: [] };
    const isolation: IsolationAnomaly = { name, title, ...rest };
    const found = classOfIsolation(isolation);
    return [found, headOf(found, isolation).title];
  });
  t.same(heads, [
    ["read-skew", "Fractured read"],
    ["stale-read", "Causality violation"],
    ["read-skew", "Read skew (G-single)"],
  ]);
});
