import type { BugRepro } from "../../../../interfaces/bug-repro.ts";
import { get, put, takeOver, withBackup } from "./repro-scripts.ts";

/** A client reads from n2 after n3 has taken over and written. */
export const P5: BugRepro = withBackup((stage) => {
  takeOver(stage);
  stage.ok(put(stage, "n3", "second", 1));
  stage.settle(get(stage, "n2"));
});
