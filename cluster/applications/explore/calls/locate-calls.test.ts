import type { CheckResult } from "porcupine-ts";
import t from "tap";
import { locatesCalls } from "../../../interfaces/exploration.ts";
import { exploreFeature, type Feature, ok } from "../testing/framework.ts";
import { clubs } from "../testing/write-features.ts";

const logs: Feature["logs"] = ({ message }) => [
  `Error: ${message}`,
  "    at Pool.query (/app/node_modules/pg-pool/index.js:45:11)",
  `    at async join (/app/clubs.js:${message.startsWith("SELECT") ? 4 : 7}:9)`,
];
const run = (more: Partial<Feature>, how: "whole list" | "lock" = "whole list") =>
  exploreFeature(t, { ...clubs(how), ...more }, { only: ["shared:join/create"] });
const callsOf = ({ anomalies }: CheckResult) => Object(anomalies[0]?.detail).calls;
const extraCountOf = ({ ops }: ReturnType<typeof run>) =>
  ops.filter(({ f }) => f === "call-site").length;

t.test("the stale read and the overwriting write each get their own frames", async (t) => {
  const result = run({ logs });

  t.match(callsOf(result), [
    { part: "stale read", frames: ["/app/clubs.js:4 in join"] },
    { frames: undefined },
    { frames: undefined },
    { part: "overwriting write", frames: ["/app/clubs.js:7 in join"] },
  ]);
  t.equal(extraCountOf(result), 2);
  t.same(result.stats, run({}).stats, "the extra trials change no result");
});

t.test("a service that logs no frames gets none", async (t) => {
  const result = run({ logs: ({ message }) => [message] });

  t.equal(extraCountOf(result), 2);
  t.notMatch(JSON.stringify(callsOf(result)), "frames");
});

t.test("a statement that names its place needs no extra trial", async (t) => {
  const result = run({ logs, location: "app/models/club.rb:12" });

  t.match(callsOf(result), [{ part: "stale read", location: "app/models/club.rb:12" }]);
  t.equal(extraCountOf(result), 0);
});

t.test("only a finding gets extra trials, and only with the proxy", async (t) => {
  t.equal(extraCountOf(run({ logs }, "lock")), 0);
  t.same([{}, { races: true }].map(locatesCalls), [true, true]);
  t.same([null, { calls: false }, { saved: {} }].map(locatesCalls), [false, false, false]);
});

t.test("a service with `faults: false` gets no extra trial", async (t) => {
  const routes: Feature["routes"] = {
    *join({ sql, id, user }) {
      const [{ names = [] } = {}] = yield* sql.select("things", { id });
      yield* sql.push(id);
      yield* sql.update("things", { id }, () => ({ names: [...new Set([...names, user])] }));
      return ok;
    },
  };
  const spared = run({ routes, logs, excluded: ["db"] });

  t.equal(extraCountOf(run({ routes, logs })), 2);
  t.match(callsOf(spared), [{ part: "stale read" }], "the hold was at the queue");
  t.equal(extraCountOf(spared), 0);
});
