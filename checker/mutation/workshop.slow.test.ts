import t from "tap";
import { type Mutant, mutants } from "./mutants.ts";
import { Workshop } from "./workshop.ts";

t.test("a fault is detected, and removed afterwards", async (t) => {
  const workshop = new Workshop();
  t.teardown(() => workshop.close());
  const test = "history/pairing.test.ts";
  const mutant = mutants.find(({ file }) => file === "history/pairing.ts") as Mutant;

  t.type(await workshop.withFault(mutant, () => workshop.run(test)), "string", mutant.name);
  t.equal(await workshop.run(test), null, "green without a fault");
});
