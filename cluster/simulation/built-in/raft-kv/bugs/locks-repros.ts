// Scripts that reproduce the planted bugs in the simulator, each under the ID of its bug. `stage` is the simulated cluster.
import type { BugRepro, Call } from "../../../../interfaces/bug-repro.ts";
import { ledByN1 } from "./repro-scripts.ts";

/** A slow holder writes after its lease has expired and its successor has written. */
export const M37: BugRepro = ledByN1({ model: "fenced-lock" }, (stage) => {
  const [a, b] = [stage.client(["n1"], 2000), stage.client(["n1"], 2000)];
  const first = a.begin("acquire");
  stage.ok(first);
  const second = b.begin("acquire");
  stage.ok(second);
  stage.ok(b.begin("write", { value: "b", ...tokenOf(second) }));
  stage.settle(a.begin("write", { value: "a", ...tokenOf(first) }));
});

function tokenOf({ completion }: Call): object {
  return completion?.value as { readonly token: number };
}
