import t from "tap";
import { confirmTerms } from "./confirm-terms.ts";

/** Probes n1 once a second. `L4` is a leader in term 4, `F4` a follower, and `-` is no response. */
function confirmed(probes: string, { readyAt = 0, wroteAt = -1 } = {}): string[] {
  let now = 0;
  const all: string[] = [];
  const onProbe = confirmTerms({
    clock: { now: () => now * 1e9 },
    isReady: (_node, done) => done(now >= readyAt),
    hasWrittenSince: (_node, sinceNs) => sinceNs <= wroteAt * 1e9 && wroteAt <= now,
    onConfirmed: ({ role, term }) => all.push(`${role} ${term} at ${now}`),
  });
  for (const probe of probes.split(" ")) {
    const role = probe[0] === "L" ? "leader" : "follower";
    onProbe("n1", probe === "-" ? [] : [{ node: "n1", role, term: Number(probe[1]) }], now * 1e9);
    now += 1;
  }
  return all;
}

t.test("a report counts once a ready node has repeated it", async (t) => {
  t.same(confirmed("F4 F4 F4 F0 F5 F5"), ["follower 4 at 1", "follower 5 at 5"]);
  t.same(confirmed("F0 - F0 F4"), []);
  t.same(confirmed("F0 F0 F0 F4 F4", { readyAt: 2 }), ["follower 4 at 4"]);
});

t.test("a leader must also serve a write, or keep its claim for 5 s", async (t) => {
  t.same(confirmed("L4 L4 L4 L5"), []);
  t.same(confirmed("L4 L4 L5 L5", { wroteAt: 1 }), [], "the write may belong to the next term");
  t.same(confirmed("L4 L4 L4", { wroteAt: 1 }), ["leader 4 at 2"]);
  t.same(confirmed("L4 L4 L4 L4 L4 L4 L4 L4"), ["leader 4 at 7"]);
});
