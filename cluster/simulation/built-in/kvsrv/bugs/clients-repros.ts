import type { BugRepro } from "../../../../interfaces/bug-repro.ts";
import { losing, overtakePut, twoClients } from "../../repro-scripts.ts";

/** The response to a put is lost, and another client writes before the retry. */
export const K4: BugRepro = twoClients({ nodes: 1, model: "versioned-kv" }, (stage, a, b) => {
  overtakePut(stage, a, b);
  stage.settle(b.begin("get"));
});

/** A put request is lost, and its retry is acknowledged. */
export const S1: BugRepro = twoClients({ nodes: 1, model: "versioned-kv" }, (stage, a) => {
  stage.settle(losing(stage, "requests", () => a.begin("put", { value: "a", version: 0 })));
});
