import type { BugRepro } from "../../../../interfaces/bug-repro.ts";
import { twoClients } from "../../repro-scripts.ts";

/** Two puts at one version, one after the other. */
export const K1: BugRepro = twoClients({ nodes: 1, model: "versioned-kv" }, (stage, a, b) => {
  stage.ok(a.begin("put", { value: "a", version: 0 }));
  stage.settle(b.begin("put", { value: "b", version: 0 }));
});

/** A key is created and then read. */
export const K2: BugRepro = twoClients({ nodes: 1, model: "versioned-kv" }, (stage, a, b) => {
  stage.ok(a.begin("put", { value: "a", version: 0 }));
  stage.settle(b.begin("get"));
});

/** Two puts at one version arrive within a millisecond. */
export const K3: BugRepro = twoClients({ nodes: 1, model: "versioned-kv" }, (stage, a, b) => {
  stage.ok(a.begin("put", { value: "first", version: 0 }));
  const put = a.begin("put", { value: "a", version: 1 });
  stage.settle(put, b.begin("put", { value: "b", version: 1 }));
});

/** A put arrives a millisecond after a get. */
export const K5: BugRepro = twoClients({ nodes: 1, model: "versioned-kv" }, (stage, a, b) => {
  stage.ok(a.begin("put", { value: "first", version: 0 }));
  const get = b.begin("get");
  stage.run(1);
  stage.settle(get, a.begin("put", { value: "second", version: 1 }));
});
