import t from "tap";
import { TrialValues } from "./trial-values.ts";

t.test("a tag keeps the values of an earlier run out of a snapshot", async (t) => {
  const values = new TrialValues({ tag: "48", offset: 20 });
  const own = values.issue("v", { trial: 1, name: "add.name" });
  const next = values.issue("v", { trial: 2, name: "add.name" });

  t.equal(own, "v487310021");
  t.same(values.marksOf(1), ["7310021"]);
  t.same(values.reduce([own, "v517310021", next, "seeded", 517310021], 1), [
    "‹add.name›",
    "seeded",
    517310021,
  ]);
  for (const part of [Number(own.slice(1)), own.slice(-8), own.slice(-7)])
    t.equal(values.reduce(part, 1), "‹add.name›", `${part} is still the trial's value`);
  t.equal(values.translate(`/items/${own}`, 2), `/items/${next}`);
});
