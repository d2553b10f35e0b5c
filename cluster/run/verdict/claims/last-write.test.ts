import t from "tap";
import { type Behavior, runVirtualSystem } from "../../testing/virtual-system.ts";

const keys = {
  duration: "30s",
  keys: { count: 5, rotateAfterOps: 10 },
  nemesis: { faults: [{ fault: "kill", nodes: "random", at: "5s", for: "1s" }] },
};

/** The first write after the kill leaves its key locked until `untilMs`. */
function lockUntil(untilMs: number): Behavior {
  let locked: string | undefined;
  return {
    hangs: ({ f, key }, nowMs, kills) => {
      if (f === "write" && kills > 0) locked ??= key;
      return f === "write" && key === locked && nowMs < untilMs;
    },
  };
}

function run(behavior: Behavior, more: object = {}) {
  const judged = runVirtualSystem(behavior, {}, { ...keys, timeout: "500ms", ...more });
  return { ...judged, claim: judged.claims?.find(({ id }) => id === "situation/last-write") };
}

t.test("an object that stays locked makes the run unknown", async (t) => {
  const { verdict, sentence } = run(lockUntil(Infinity));
  t.equal(verdict, "unknown");
  t.match(sentence, /^Inconclusive: 1 object .* no write for 30s: k\d-\d+ \(write: timeout\)/);
});

t.test("a lock that expires within the limit passes", async (t) => {
  t.match(run(lockUntil(55_000)), { verdict: /^valid$/, claim: { status: "held" } });
});

t.test("without the key, nothing writes to the object again", async (t) => {
  const { verdict, claim } = run(lockUntil(Infinity), { after: {} });
  t.strictSame([verdict, claim], ["valid", undefined]);
});

t.test("the claim is excluded where it cannot apply", async (t) => {
  t.match(run({}, { nemesis: undefined }).claim, { need: "excluded", source: /no faults/ });
  t.match(run({}, { operations: [{ f: "read" }] }).claim, { need: "excluded", source: /no write/ });
});

t.test("a mutex stays locked by design, so nothing writes to it again", async (t) => {
  const client = { kind: "program", operations: ["acquire", "release"] };
  const file = { model: "mutex", models: ["mutex"], client } as never;
  const { claims, evidence } = runVirtualSystem({}, file, { ...keys, rate: "5/s" });
  t.match(
    claims?.find(({ id }) => id === "situation/last-write"),
    { need: "excluded", source: /keeps its lock/ },
  );
  t.notOk(evidence.load.ops.some(({ f }) => f === "last-write"));
});
