import t from "tap";
import { isDisturbed } from "./campaign-records.ts";

t.test("a starved run is repeated only if its data is beyond doubt", async (t) => {
  const isRepeated = (...undecided: string[]) => {
    const checks = undecided.map((checker) => ({ checker, verdict: "unknown" }));
    return isDisturbed({ overload: true, digest: { checks } } as never);
  };
  t.ok(isRepeated());
  t.ok(isRepeated("recovery", "availability"));
  t.notOk(isRepeated("recovery", "convergence"));
  t.notOk(isRepeated("linearizable"));
});
