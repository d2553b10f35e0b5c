import type { Op } from "porcupine-ts";
import { Stalls } from "porcupine-ts/internal";
import t from "tap";
import { Interpreter } from "../../../nemesis/actor/interpreter.ts";
import { createFakeCluster } from "../../../nemesis/testing/fake-cluster.ts";
import type { Lookups } from "../../../workloads/src/clients/application/lookups.ts";
import { createRecorder } from "../../../workloads/src/clients/recorder.ts";
import type { DrainLine } from "../../../workloads/src/clients/run-lines.ts";
import { addSecret } from "../../interfaces/secrets/secrets.ts";
import { checkCommands, commandErrors } from "../../run/verdict/checks/check-commands.ts";
import { type DrainOptions, drainAndCheck } from "./drain.ts";

/** The output at a second of the drain. Null stands for an error. */
type Output = (second: number, node: string) => number | string | null;
type Scenario = {
  readonly drained?: Output;
  readonly invariant?: Output;
  readonly unsettled?: (second: number, all: boolean) => number;
  readonly advances?: (second: number) => number;
  readonly hints?: (second: number) => number;
  /** The machine stalls until this second. */
  readonly stalled?: number;
  /** The nodes that are down for good. The entry is `api`. */
  readonly gone?: readonly string[];
  readonly final?: number;
  readonly failed?: number;
  readonly isBlind?: boolean;
  readonly stopAt?: number;
  readonly expect?: string;
  readonly stage?: DrainLine["stage"];
};

function drain({ stage = "end", stopAt = Infinity, ...given }: Scenario) {
  const { drained = () => 0, invariant = () => 0, unsettled = () => 0, stalled = 0 } = given;
  const stall = {
    process: "nemesis",
    f: "stall",
    time: stalled * 1e9,
    value: { ms: stalled * 1000 },
  };
  const clock = Object.assign(createFakeCluster().clock, { stalls: new Stalls([stall as Op]) });
  const now = (): number => Math.floor(clock.now() / 1e9);
  const ops: Op[] = [];
  const journal = { append: (op: Op) => ops.push(op) };
  const recorder = createRecorder({ clock, originNs: 0, journal, onFailure: t.error });
  const poll: Lookups["poll"] = ({ all }, done) =>
    clock.setTimer(1000, () =>
      done({
        unsettled: unsettled(now(), all),
        final: given.final ?? 0,
        failed: given.failed ?? 0,
        advances: given.advances?.(now()) ?? 0,
        hints: given.hints?.(now()) ?? 0,
      }),
    );
  const named = (name: string) => [
    { name, run: name, place: "s.yaml:3:1", nodes: ["a", "b"], expect: given.expect ?? "0" },
  ];
  const options: DrainOptions = {
    clock,
    system: {
      commandChecks: {
        drained: given.isBlind ? [] : named("drained"),
        invariants: named("invariant"),
      },
    },
    actors: {
      recorder,
      lookups: { poll } as Lookups,
      recoveryMs: 30_000,
    },
    terms: { topology: { entry: ["api"] } } as never,
    isGone: (node) => given.gone?.includes(node) === true,
    onProgress: null,
    isOver: () => now() >= stopAt,
    runCheck(node, run, done) {
      const output = (run === "drained" ? drained : invariant)(now(), node);
      done(
        output === null
          ? { error: "exited with code 2", hasExited: true }
          : { output: `${output}` },
      );
    },
  };
  let seconds = Number.NaN;
  new Interpreter(clock).spawn(drainAndCheck(options, stage), () => {
    seconds = now();
  });
  clock.run(400_000);
  const checks = checkCommands(ops, stage);
  const verdicts = [Object(ops[0]?.value).outcome, ...checks.map(({ verdict }) => verdict)];
  return { ops, checks, seconds, verdicts: verdicts.join(" ") };
}

const [fine, slow, stuck] = [
  "drained valid valid",
  "progressing unknown valid",
  "stuck invalid valid",
];
const cases: [string, Scenario, string][] = [
  ["a redelivery just in time", { drained: (s) => Number(s < 60) }, fine],
  ["a falling count", { drained: (s) => 400 - s }, slow],
  ["a backlog that outlasts the limit", { drained: (s) => Math.max(0, 280 - s) }, fine],
  ["a stuck job behind a backlog", { drained: (s) => Math.max(1, 150 - s) }, stuck],
  ["a shrinking list", { drained: (s) => "job\n".repeat(400 - s) }, slow],
  ["a queue that filled first", { drained: (s) => (s < 30 ? s + 1 : 500 - s) }, slow],
  ["a queue that moved only early", { drained: (s) => Math.max(3, 30 - s) }, stuck],
  ["a constant output", { drained: () => 1 }, stuck],
  ["a constant output while objects settle", { drained: () => 1, unsettled: (s) => 399 - s }, slow],
  ["one list that grows", { drained: () => 1, unsettled: () => 1, advances: (s) => s }, slow],
  [
    "an object that keeps changing",
    { isBlind: true, unsettled: () => 1, hints: (s) => s },
    "progressing valid",
  ],
  ["the same without pending work", { unsettled: () => 1, hints: (s) => s }, "stuck valid valid"],
  ["a poison message", { drained: (s) => 3 - (s % 3) }, stuck],
  ["a changing timestamp", { drained: (s) => `3 v1 12:${99 - s}:00` }, stuck],
  ["only yes or no", { drained: () => "t" }, slow],
  ["a job that appears during the lookups", { drained: (s) => Number(s > 0) }, stuck],
  ["an object that breaks late", { unsettled: (_, all) => Number(all) }, "stuck valid valid"],
  ["a stall", { drained: (s) => Number(s < 75), stalled: 20 }, fine],
  ["a stuck queue after a stall", { drained: () => 1, stalled: 20 }, stuck],
  ["endless stalls", { drained: () => 1, stalled: 999 }, slow],
  [
    "an invariant during progress",
    { drained: (s) => 399 - s, invariant: () => 1 },
    "progressing unknown unknown",
  ],
  ["a late retry", { isBlind: true, invariant: (s) => Number(s > 50) }, "drained invalid"],
  ["a late repair", { isBlind: true, invariant: (s) => Number(s < 50) }, "drained valid"],
  ["a late change", { isBlind: true, unsettled: (s) => Number(s > 50) }, "stuck valid"],
  ["a restarting service", { invariant: (s) => (s < 20 ? null : 0) }, fine],
  ["a broken invariant command", { invariant: () => null }, "drained valid unknown"],
  [
    "an error next to an anomaly",
    { drained: () => null, invariant: () => 1 },
    "stuck unknown invalid",
  ],
  [
    "one wrong replica",
    { invariant: (s, node) => (node === "a" || s > 5 ? null : 1) },
    "drained valid invalid",
  ],
];

t.test("the outcome of the drain, and the verdicts of `drained` and an invariant", async (t) => {
  for (const [name, scenario, verdicts] of cases) t.equal(drain(scenario).verdicts, verdicts, name);
});

t.test("an entry that is down for good ends only the waits that decide nothing", async (t) => {
  const down: Scenario = { gone: ["api"], unsettled: () => 3, failed: 3 };
  const allDown = { gone: ["api", "a", "b"], drained: () => null, invariant: () => null };
  const table: [string, Scenario, number][] = [
    ["no pending work", {}, 0],
    ["commands in services that are down", allDown, 0],
    ["the same without `drained`", { ...allDown, isBlind: true }, 0],
    ["a queue that still drains", { drained: (s) => Number(s < 30) }, 30],
    ["an invariant that a job repairs", { invariant: (s) => Number(s < 30) }, 30],
    ["a late retry", { isBlind: true, invariant: (s) => Number(s > 50) }, 60],
    ["an entry that responds after all", { failed: 2 }, 60],
    [
      "the same with settled objects",
      { ...allDown, isBlind: true, unsettled: () => 0, failed: 0 },
      60,
    ],
    ["another service that is down", { gone: ["a"] }, 60],
  ];
  for (const [name, scenario, waited] of table) {
    const { seconds, verdicts } = drain({ ...down, ...scenario });

    t.equal(seconds - (seconds % 10), waited, name);
    t.equal(verdicts, drain({ ...down, ...scenario, gone: [] }).verdicts, name);
  }
});

t.test("a stuck queue names the limit, and long output is capped and escaped", async (t) => {
  const { checks } = drain({ drained: () => 4, invariant: () => "v1\u202e\n".repeat(9000) });

  t.match(checks[0]?.summary, /\(60s\).*a printed "4" \(expected "0"\).*redelivery timeout/);
  t.match(checks[1]?.summary, /^.{0,50} at least 2,001 lines: "v1\\u202e", "v1.{0,700}$/);
  t.equal(checks[1]?.anomalies[0]?.observed?.length, 8001);
});

t.test("a shrinking backlog gets five times the limit, and the advice names `rate`", async (t) => {
  const { checks, seconds } = drain({ drained: (s) => 400 - s, stalled: 3 });

  t.equal(Math.floor(seconds / 60), 5);
  t.match(checks[0]?.summary, /still catching up after 300s.*set a lower `rate`$/);
});

t.test("a broken command is bad input in the warm-up, without the long wait", async (t) => {
  const { checks, seconds } = drain({ stage: "warm-up", drained: () => null });

  t.same(commandErrors(checks, "input"), ["s.yaml:3:1: the command in a exited with code 2"]);
  t.ok(seconds < 5);
});

t.test("an interrupted drain decides nothing, and the warm-up does not replace it", async (t) => {
  const { ops, seconds } = drain({ drained: () => 1, stopAt: 9 });

  t.same([ops, seconds], [[], 9]);
  t.match(checkCommands(drain({ stage: "warm-up" }).ops, "end"), [{ verdict: "unknown" }]);
});

t.test("the warm-up does not wait for a result that an acknowledgement lacked", async (t) => {
  t.has(drain({ stage: "warm-up", unsettled: () => 1, final: 1 }), {
    seconds: 1,
    verdicts: "stuck valid valid",
  });
  t.ok(drain({ stage: "warm-up", unsettled: () => 2, final: 1 }).seconds >= 60);
});

t.test("a check tells two secrets apart, and records neither", async (t) => {
  const [right, wrong] = ["tenant-key-4f81c2", "tenant-key-9d07e5"];
  [right, wrong].forEach(addSecret);
  const printing = (key: string) =>
    drain({ expect: right, drained: () => right, invariant: () => key });

  t.equal(printing(right).verdicts, fine);
  t.equal(printing(wrong).verdicts, "drained valid invalid");
  t.notMatch(JSON.stringify(printing(wrong).ops), "tenant-key");
});
