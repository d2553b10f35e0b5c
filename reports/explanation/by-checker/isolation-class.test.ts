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

t.test("a stale read that found nothing is an empty read", async (t) => {
  const classAfter = (before: unknown) => {
    const cycle = [{ kind: "realtime" }, { kind: "rw", before }];
    return classOfIsolation({ name: "G-single-realtime", cycle } as never);
  };
  t.same([[], null].map(classAfter), ["empty-read", "empty-read"]);
  t.same([["v1"], 0].map(classAfter), ["stale-read", "stale-read"]);
});
