import { exchangesIn } from "porcupine-ts/internal";
import t from "tap";
import type { Evidence } from "./family.ts";
import { operationClaims } from "./operations.ts";

function loadOf(...ends: string[]): string | undefined {
  const ops = ends
    .flatMap((error) => [
      { type: "invoke" },
      error === "ok" ? { type: "ok" } : { type: "fail", error },
    ])
    .map((op, index) => ({ ...op, index, time: index, process: 0, f: "write" }));
  const timeline = { exchanges: exchangesIn(ops as never) };
  const run = { timeline, load: { droppedArrivals: 0 }, hasOwnChecks: true } as never;
  return (operationClaims.list(run)[0]?.settle?.(run) as Evidence | undefined)?.shown;
}

t.test("the load names the main error if more operations failed than succeeded", async (t) => {
  const refused = "ECONNREFUSED";
  t.equal(loadOf("ok", refused, refused), `3 operations: 1 ok, 2 failed (mostly "${refused}")`);
  t.equal(loadOf("ok", refused), "2 operations: 1 ok, 1 failed");
  t.equal(loadOf("ok", refused, "EHOSTUNREACH"), "3 operations: 1 ok, 2 failed");
});
