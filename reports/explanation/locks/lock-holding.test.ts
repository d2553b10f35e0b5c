import t from "tap";
import type { PairedOperation } from "../../operations/operation.ts";
import { lookupIn } from "../../testing/lookup.ts";
import { holdingOf } from "./lock-holding.ts";

/** An operation on the lock `k` that took a second, at `at` seconds. */
function op(f: string, at: number, rest: Partial<PairedOperation> = {}): PairedOperation {
  const who = { index: at, process: 1, f, key: "k", node: "n1" };
  const told = { input: null, output: null, outcome: "ok", error: null } as const;
  return { ...who, ...told, call: at * 1e9, return: (at + 1) * 1e9, ...rest };
}

const grant = op("acquire", 1);
const held = (...others: readonly PairedOperation[]) =>
  holdingOf(grant, lookupIn([grant, ...others]), new Map());

t.test("a lock is held until its client requests a release, whatever the outcome", async (t) => {
  const open = { outcome: "info", error: "timeout" } as const;
  t.match(held(op("release", 4), op("release", 6)), { from: 2e9, to: 4e9, refusedAt: null });
  t.match(held(op("release", 4, open)), { to: 4e9 }, "it may have taken effect");
  t.match(held(op("release", 4, { process: 2 }), op("acquire", 5)), { to: null });
});

t.test("a rejected release does not free the lock, and is reported", async (t) => {
  const refused = op("release", 4, { outcome: "fail", error: "not-held" });
  t.match(held(refused), { from: 2e9, to: null, refusedAt: 4e9 });
  t.match(held(refused, op("release", 6)), { from: 2e9, to: 6e9, refusedAt: 4e9 });
  t.match(held(op("release", 3), refused), { to: 3e9, refusedAt: null }, "it had let go by then");
});

t.test("requests that prove the holder override what the client believes", async (t) => {
  const request = { f: "put", value: "p1-1", version: 3, versionAfter: 4 } as const;
  const copy = {
    to: "n1",
    sent: 1e9,
    back: 1.5e9,
    answer: "200",
    outcome: "done",
    request,
  } as const;
  const taken = { version: 4, operation: grant, copy, isFree: false };
  const release = op("release", 2, { process: 2 });
  const freed = { version: 5, operation: release, copy: { ...copy, back: 3e9 }, isFree: true };
  const lookup = lookupIn([grant]);
  const proven = holdingOf(grant, lookup, new Map([taken, freed].map((one) => [one.version, one])));
  t.match(proven, { from: 1.5e9, to: 3e9, endedBy: release, isMistaken: false });
  t.match(holdingOf(grant, lookup, new Map([[5, freed]])), { from: 2e9, isMistaken: true });
  const write = op("write", 6, { input: { value: "v1", token: 4 } });
  t.match(holdingOf(write, lookup, new Map([[4, taken]])), { from: 1.5e9 }, "by its token");
  t.equal(holdingOf(release, lookup, new Map([[5, freed]])), null);
});
