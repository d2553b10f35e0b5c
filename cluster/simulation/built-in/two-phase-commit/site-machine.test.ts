import t from "tap";
import type { Step } from "./messages.ts";
import { siteRules } from "./rules.ts";
import { SiteMachine } from "./site-machine.ts";

t.test("locks pass to the next waiting transaction, even behind a rejected one", async (t) => {
  // As in bug T7. A later transaction can overtake a waiting transaction only if reads take no locks.
  const conflicts = (held: Step, wanted: Step) =>
    held[0] !== "r" && siteRules.conflicts(held, wanted);
  const site = new SiteMachine("A", { ...siteRules, conflicts }, () => undefined);
  const prepare = (id: number, ...steps: Step[]) => site.apply({ type: "prepare", id, steps });
  prepare(1, ["w", "a", 1], ["w", "b", 2]);
  prepare(2, ["r", "a", null], ["r", "c", null]);
  prepare(3, ["r", "b", null]);
  prepare(4, ["w", "c", 3]);

  t.strictSame(site.apply({ type: "commit", id: 1 }), [
    { type: "committed", id: 1, site: "A" },
    { type: "vote", id: 2, site: "A", results: null },
    { type: "vote", id: 3, site: "A", results: [2] },
  ]);
});
