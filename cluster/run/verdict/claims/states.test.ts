import t from "tap";
import { stateClaims } from "./states.ts";

const window = (fault: string, from: number, to: number, effective = true) => ({
  record: { fault, effective },
  from: from * 1e9,
  to: to * 1e9,
});
const asserted = (message: string, outcome: string, mono: number) => ({
  kind: "sometimes",
  message,
  outcome,
  mono,
});
const run = {
  states: { logged: { log: "a" }, silent: { log: "b" }, asserted: { sometimes: "full" } },
  load: {
    loggedStates: new Map([
      ["logged", [1e9, 6e9, 8e9, 30e9]],
      ["silent", []],
    ]),
  },
  assertions: [
    asserted("full", "true", -1),
    asserted("full", "declared", 1),
    asserted("other", "true", 1),
    asserted("full", "true", 5e9),
  ],
  timeline: {
    windows: [window("kill", 5, 7), window("kill", 6, 7), window("pause", 0, 40, false)],
  },
  safeUntilNs: Infinity,
};

t.test("a state counts under load, and under each fault up to 3 s after its heal", async (t) => {
  const [logged, silent, sometimes] = stateClaims
    .list(run as never)
    .map(({ settle }) => settle?.(run as never));

  t.has(logged, { witnesses: 4 });
  t.same(Object(logged).underFaults, { kill: 2 });
  t.match(silent, { witnesses: 0, isOwed: true, lacking: "matches /b/" });
  t.has(sometimes, { witnesses: 1, underFaults: { kill: 1 } });
});
