import { checkers, type Op } from "porcupine-ts";
import { Stalls } from "porcupine-ts/internal";
import t from "tap";
import type { Completion, Invocation } from "../../../cluster/interfaces/system.ts";
import { createRng } from "../../../cluster/interfaces/utilities/rng.ts";
import { createVirtualClock } from "../../../nemesis/testing/virtual-clock.ts";
import { checksFor } from "../models/models.ts";
import type { CheckSpec } from "../workload.ts";
import { createGenerator } from "./generator.ts";
import { createInterpreter } from "./interpreter.ts";
import { createRecorder, nemesisLine } from "./recorder.ts";

const budget = { stepsMax: Infinity, configurationsMax: Infinity, shouldStop: () => false };
const writes = { "append-list": "append", set: "add", queue: "enqueue" };

type Read = { node: string; all: unknown[]; seconds: number };
type Setting = {
  model?: keyof typeof writes;
  /** Whether the outcome of the first write is unknown. */
  timesOut?: boolean;
  stallAt?: number | number[];
  stopAt?: number;
  followsProgress?: boolean;
  /** From this time on, n3 counts as permanently down. */
  retiresAt?: number;
};

/** One client writes to one key for 100 ms. The three nodes then have 10 s to converge. */
function run(respond: (read: Read) => Partial<Completion>, setting: Setting = {}) {
  const { model = "append-list", timesOut = false, stallAt, stopAt, followsProgress } = setting;
  const clock = Object.assign(createVirtualClock(), { stalls: new Stalls() });
  const ops: Op[] = [];
  const all: unknown[] = [];
  const journal = { append: (op: Op) => ops.push(JSON.parse(JSON.stringify(op))) };
  const { record } = createRecorder({ clock, originNs: 0, journal, onFailure: t.error });
  const complete = ({ f, value }: Invocation, node: string): Completion => {
    if (f === writes[model]) return { type: all.push(value) === 1 && timesOut ? "info" : "ok" };
    return { type: "ok", node, ...respond({ node, all, seconds: clock.now() / 1e9 }) };
  };
  const check = checksFor(model, "eventual") as [CheckSpec];
  const workload = {
    ...{ clients: 1, clientsMax: 1, durationMs: 100, timeoutMs: 100, check },
    route: "pinned",
    keys: { count: 1, choose: "uniform" },
    operations: [{ f: writes[model], weight: 1 }],
  } as const;
  const rng = createRng(1);
  const interpreter = createInterpreter({
    ...{ workload, clock, rng, record, originNs: 0, nodes: ["n1", "n2", "n3"] },
    generator: createGenerator(workload, model, rng),
    openClient: (_process, _thread, _timeoutMs, { home = "n1" }) => ({
      close: () => undefined,
      invoke: (invocation, done) => clock.setTimer(10, () => done(complete(invocation, home))),
    }),
  });
  let seconds = Number.NaN;
  for (const at of [stallAt ?? []].flat())
    clock.setTimer(at * 1000, () => record(nemesisLine("stall", { ms: 600 })));
  if (stopAt) clock.setTimer(stopAt * 1000, interpreter.stop);
  interpreter.start(() =>
    interpreter.runFinalReads(
      10_000,
      () => {
        seconds = clock.now() / 1e9;
      },
      {
        followsProgress,
        isRetired: (node) => node === "n3" && clock.now() / 1e9 >= (setting.retiresAt ?? Infinity),
      },
    ),
  );
  clock.run(100_000);
  return { ops, seconds, ...checkers[check[0].checker]?.check(ops, check[0].options, budget) };
}

const lagging =
  (nodes: string[], until = Infinity) =>
  ({ node, all, seconds }: Read) => ({
    value: all.slice(nodes.includes(node) && seconds < until ? 2 : 0),
  });

t.test("the rounds end as soon as the replicas agree, and report how long that took", async (t) => {
  const slow = run(lagging(["n3"], 7));

  t.match(run(lagging([])), { verdict: /^valid$/, stats: { rounds: 1 } });
  t.match(slow, { verdict: /^valid$/, summary: /^n1, n2, n3 agreed on 1 key [78]\.\d s after/ });
  t.equal(run(lagging(["n3"], 10)).verdict, "valid", "the last round starts after the limit");
  t.equal(
    run(lagging(["n1", "n2", "n3"], 7)).verdict,
    "valid",
    "agreement alone does not end them",
  );
});

t.test("a replica that is catching up gets up to five times the limit", async (t) => {
  /** Each node applies one of the ten writes in this many seconds. */
  const applying = (secondsEach: Record<string, number>, setting: Setting = {}) =>
    run(({ node, all, seconds }) => ({ value: all.slice(0, seconds / (secondsEach[node] ?? 0)) }), {
      followsProgress: true,
      ...setting,
    });
  const stuck = applying({ n2: 2, n3: Infinity });

  t.equal(applying({ n2: 2 }).verdict, "valid");
  t.equal(applying({ n2: 2 }, { followsProgress: false }).verdict, "invalid");
  t.match(
    stuck.anomalies,
    [{ kind: "diverged", nodes: ["n3"] }],
    "a backlog hides no stuck replica",
  );
  t.ok(stuck.seconds < 28);
});

t.test("only new states are progress, and endless progress is no finding", async (t) => {
  const ofN3 = (respond: (read: Read) => unknown[], setting: Setting = {}) =>
    run((read) => ({ value: read.node === "n3" ? respond(read) : read.all }), {
      model: "set",
      followsProgress: true,
      ...setting,
    });
  const endless = ofN3(({ all, seconds }) => all.filter((_, bit) => (seconds >> bit) & 1), {
    stallAt: 50,
  });
  const flapping = ofN3(({ all, seconds }) => all.slice(1 + (Math.floor(seconds) % 3)));

  t.match(endless, { verdict: "unknown", summary: /still catching up after 50s.*lower `rate`$/ });
  t.ok(endless.seconds < 54);
  t.same([flapping.verdict, flapping.seconds < 13], ["invalid", true]);
});

t.test("the anomaly names the replicas that lag, even if they are the majority", async (t) => {
  for (const nodes of [["n1"], ["n2", "n3"]]) {
    const { verdict, anomalies } = run(lagging(nodes));

    t.equal(verdict, "invalid");
    t.match(anomalies, [{ kind: "diverged", nodes, reason: /missing "v1", "v2"/ }]);
    t.equal(anomalies?.[0]?.story?.columns[1], nodes.join(", "));
  }
  t.match(run(lagging(["n1", "n2", "n3"])).anomalies, [{ kind: "lost-write" }]);
});

t.test("the order of elements counts for a list, but not for a set", async (t) => {
  const respond = ({ node, all }: Read) => ({ value: node === "n2" ? all.toReversed() : all });

  t.match(run(respond).anomalies, [{ nodes: ["n2"], reason: /at position 1/ }]);
  t.equal(run(respond, { model: "set" }).verdict, "valid");
});

t.test("the summary says which replicas were not compared", async (t) => {
  const down = ({ node, all }: Read) =>
    node === "n2" ? ({ type: "fail" } as const) : { value: all };

  t.match(run(down), { verdict: /^valid$/, summary: /^n1, n3 agreed.*n2 served no read of 1 key/ });
  t.same(run(down).witnesses, { "replicas-agree": 1, "all-replicas": 0 });
  const redirected = run(({ all }) => ({ value: all, node: "n2" }));
  t.match(redirected, { verdict: /^valid$/, summary: /not compared, because n2 served/ });
  t.same(redirected.witnesses, { "replicas-agree": 0, "all-replicas": 0 });
  t.equal(
    run((read) => (read.seconds < 5 ? down(read) : lagging(["n2"])(read))).verdict,
    "invalid",
  );
});

t.test(
  "a write with an unknown outcome gets the limit from when a read first shows it",
  async (t) => {
    const late =
      (everywhere: number) =>
      ({ node, all, seconds }: Read) => {
        if (seconds < 9) return { value: all.slice(node === "n3" ? 2 : 1) };
        return { value: all.slice(node === "n1" || seconds > everywhere ? 0 : 1) };
      };

    t.equal(run(late(18), { timesOut: true }).verdict, "valid");
    t.equal(run(late(30), { timesOut: true }).verdict, "invalid");
    t.equal(run(late(18)).verdict, "invalid");
  },
);

t.test("a replica that differs and then stops responding does not pass", async (t) => {
  const { verdict, summary, ops } = run((read) =>
    read.node === "n3" && read.seconds > 5 ? { type: "info" } : lagging(["n3"])(read),
  );

  t.equal(verdict, "unknown");
  t.match(summary, /^n3 differed/);
  t.equal(
    checkers["service"]?.check(ops, { errorsBelow: "10%" }, budget).verdict,
    "valid",
    "the rounds are not part of the load",
  );
});

t.test("replicas that agree by luck have not converged", async (t) => {
  const rng = createRng(1);
  const forwarded = (read: Read) =>
    lagging(["n3"])(read.seconds < 1 ? read : { ...read, node: rng.pick(["n1", "n2", "n3"]) });

  t.equal(run(forwarded).verdict, "invalid");
});

t.test("one node that responds proves nothing about the others", async (t) => {
  t.equal(
    run(({ node, all }) => (node === "n1" ? { value: all } : { type: "fail" })).verdict,
    "unknown",
  );
});

t.test("a key that the rounds never read does not pass", async (t) => {
  const { ops } = run(lagging([]));
  const other = ops.slice(0, 2).map((op) => ({ ...op, key: "other" }));
  const all = [...other, ...ops].map((op, index) => ({ ...op, index }));

  t.match(checkers["convergence"]?.check(all, { model: "append-list" }, budget), {
    verdict: "unknown",
    summary: /no node served 1 key/,
  });
});

t.test("a drain continues for as long as messages arrive", async (t) => {
  const trickle = ({ all, seconds }: Read): Partial<Completion> =>
    all.length > Math.max(0, 9 - seconds / 4)
      ? { value: all.pop() }
      : { type: "fail", error: "empty" };

  t.match(run(trickle, { model: "queue" }), { verdict: /^valid$/, seconds: /^3\d\./ });
});

t.test("a stall at the end or an interruption leaves the verdict open", async (t) => {
  const { seconds } = run(lagging(["n3"]));

  const always = Array.from({ length: 30 }, (_, at) => at);
  t.equal(run(lagging(["n3"]), { stallAt: always }).verdict, "unknown");
  t.equal(run(lagging(["n3"]), { stallAt: seconds - 0.5 }).verdict, "invalid");
  t.equal(run(lagging(["n3"], seconds + 1), { stallAt: [2, 5] }).verdict, "valid");
  t.equal(run(lagging(["n3"]), { stallAt: 1 }).verdict, "invalid");
  t.match(run(lagging(["n3"]), { stopAt: 3 }), { verdict: "unknown", seconds: /^[34]\./ });
});

t.test("a value that nobody wrote needs no waiting", async (t) => {
  const result = run(({ all }) => ({ value: [...all, "rubbish"] }));

  t.match(result, { verdict: "invalid", anomalies: [{ kind: "phantom" }], seconds: /^0\./ });
});

t.test("a queue is drained through every node until no message is missing", async (t) => {
  const hiddenFor =
    (until: number) =>
    ({ node, all, seconds }: Read): Partial<Completion> =>
      all.length > (node === "n3" && seconds > until ? 0 : 2)
        ? { value: all.pop() }
        : { type: "fail", error: "empty" };

  t.equal(run(hiddenFor(8), { model: "queue" }).verdict, "valid");
  t.equal(run(hiddenFor(20), { model: "queue" }).verdict, "invalid");
});

t.test("the rounds stop waiting for a node as soon as it is permanently down", async (t) => {
  const withoutN3 = ({ node, all }: Read) =>
    node === "n3" ? { type: "fail" as const, error: "refused" } : { value: all };
  const [retired, missing] = [run(withoutN3, { retiresAt: 1 }), run(withoutN3)];

  t.ok(retired.seconds < 3 && missing.seconds > 10, `${retired.seconds}, ${missing.seconds}`);
  t.equal(retired.verdict, "valid");
});
