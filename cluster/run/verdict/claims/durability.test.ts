import { checkers, type Op } from "porcupine-ts";
import t from "tap";
import type { Effect } from "../../../../nemesis/effect.ts";
import { isOfRestarts } from "../../../../reports/explanation/nodes/node-checks.ts";
import type { CheckerResult } from "../../../../reports/result.ts";
import { loadWorkload } from "../../../../workloads/src/reader/load-workload.ts";
import type { Driver } from "../../../interfaces/control.ts";
import { endingOf, processExit } from "../../../interfaces/exits.ts";
import type { System } from "../../../interfaces/system.ts";
import { oneGroup } from "../../../interfaces/topology.ts";
import { loadRegistries } from "../../../simulation/registry/registry.ts";
import { termsOf } from "../../planning/resolve-terms.ts";
import { type Load, loadOf } from "../../run-request.ts";
import { checkRestarts } from "../checks/failed-restarts.ts";
import { evaluateRunNow } from "../evaluate-run.ts";
import { type ClassifiedExit, classifyExit } from "../exits/classify-exit.ts";
import { explainRun } from "../explain/explain-run.ts";
import type { RunTerms } from "../run-terms.ts";

const text = `
name: durable
system: raft-kv
nodes: 3
duration: 20s
nemesis: { faultLimits: beyond, faults: [{ fault: power-loss, nodes: all, every: 5s, for: 1s }] }
operations: [{ f: get }]
check: [{ checker: linearizable, model: versioned-kv }, { checker: stats, okAtLeast: 0 }]
`;
const registries = await loadRegistries();
const workload = loadWorkload({ file: "durable.yaml", text, registries });
const nodes = ["n1", "n2", "n3"];

/** A history line with its time in seconds. */
type Line = Omit<Op, "index">;

function call(time: number, f: string, value: unknown, answer = value, key = "k"): Line[] {
  const asked = { process: 0, f, key };
  return [
    { ...asked, time, type: "invoke", value },
    { ...asked, time: time + 0.01, type: "ok", value: answer },
  ];
}

function nemesis(time: number, f: string, value: object): Line {
  return { time, process: "nemesis", type: "info", f, value };
}

/** A fault of half a second. If some nodes stay `silent`, Whitewater waits 60 s for them. */
function fault(
  name: string,
  at: number,
  {
    targets = nodes,
    effect = { down: targets } as Effect,
    detail = {},
    silent = [] as string[],
  } = {},
): Line[] {
  const id = `${name}-${at}`;
  const each = (of: (node: string) => unknown) =>
    Object.fromEntries(targets.map((node) => [node, of(node)]));
  const after = {
    answers: each((node) => (silent.includes(node) ? "silent" : "answers")),
    disks: each(() => ({ powerLosses: [{ isUnsyncedLost: true, lostMs: 1500 }] })),
  };
  const healed = silent.length === 0;
  return [
    nemesis(at, "inject", { id, fault: name, targets, detail, effect }),
    nemesis(at + 0.5, "heal", { id }),
    nemesis(at + 0.5, "healed", { id }),
    nemesis(at + (healed ? 0.6 : 60.5), "judge", {
      id,
      effective: true,
      healed,
      limitMs: 58_000,
      looks: { after },
    }),
  ];
}

function loadFrom(lines: readonly Line[][], exits: readonly ClassifiedExit[] = []): Load {
  const sorted = lines.flat().sort((a, b) => a.time - b.time);
  const ops = sorted.map((line, index) => ({ ...line, index, time: Math.round(line.time * 1e9) }));
  return { ...loadOf(ops, nodes), exits };
}

function verdictOf(load: Load, checks: readonly CheckerResult[], terms: Partial<RunTerms> = {}) {
  const others = ["linearizable", "stats"].filter(
    (name) => !checks.some(({ checker }) => checker === name),
  );
  const all = [
    ...others.map((checker) => ({ ...(passed[0] as CheckerResult), checker })),
    ...checks,
  ];
  const isUsed = load.records.some(({ fault }) => fault === "power-loss");
  const own = isUsed ? workload : { ...workload, nemesis: { ...workload.nemesis, faults: [] } };
  return explainRun(
    evaluateRunNow({ topology: oneGroup(load.nodes), workload: own, load, checks: all, ...terms }),
    { durationMs: 20_000 },
  );
}

function check(load: Load, checker: string, options = {}): CheckerResult {
  const budget = { stepsMax: 1e6, configurationsMax: 1e6, shouldStop: () => false };
  return {
    ...checkers[checker]?.check(load.ops, options, budget),
    checker,
    tookMs: 0,
  } as CheckerResult;
}

const passed: CheckerResult[] = [
  { checker: "set", verdict: "valid", summary: "", anomalies: [], tookMs: 0 },
];
const powerLoss = fault("power-loss", 5);
const put = (time: number, version: number) => call(time, "put", { value: `v${time}`, version });

t.test("the headline names the power loss and counts the lost writes", async (t) => {
  const writes = (f: string) => [call(1, f, "a"), call(4, f, "b"), call(4.5, f, "c")];
  const emptied = call(8, "dequeue", null).map(
    (line): Line => (line.type === "ok" ? { ...line, type: "fail", error: "empty" } : line),
  );
  const cases: [checker: string, model: string, lines: Line[][]][] = [
    ["linearizable", "append-list", [...writes("append"), call(7, "read", null, ["a"])]],
    ["linearizable", "set", [...writes("add"), call(7, "read", null, ["a"])]],
    ["set", "set", [...writes("add"), call(7, "read", null, ["a"])]],
    ["queue", "queue", [...writes("enqueue"), call(7, "dequeue", null, "a"), emptied]],
    [
      "linearizable",
      "register",
      [
        ...writes("write"),
        call(7, "read", null, "a"),
        call(8, "write", "d"),
        call(9, "read", null, "d"),
      ],
    ],
    [
      "linearizable",
      "versioned-kv",
      [
        put(1, 0),
        put(4, 1),
        put(4.5, 2),
        put(7, 1),
        call(9, "get", null, { value: "v7", version: 2 }),
      ],
    ],
  ];
  for (const [checker, model, lines] of cases) {
    const load = loadFrom([
      ...lines,
      powerLoss,
      fault("pause", 6.4, { effect: { paused: nodes } }),
    ]);
    const options = checker === "linearizable" ? { model } : {};
    const { sentence } = verdictOf(load, [check(load, checker, options)]);

    t.match(
      sentence,
      /^[\w ]+ on k after the power loss of all nodes at 5\.0 s \((at least )?2 acknowledged writes lost on 1 key\): /,
      model,
    );
    t.match(
      sentence,
      /; all nodes lost any writes of the last 1\.5 s that had not been synced to disk\.$/,
    );
    t.notMatch(sentence, "pause");
  }
});

t.test("a power loss is blamed only if nothing else can have lost the write", async (t) => {
  const sentenceOf = (...lines: Line[][]): string => {
    const load = loadFrom([call(1, "add", "a"), call(9, "read", null, []), ...lines]);
    return verdictOf(load, [check(load, "set")]).sentence;
  };
  const kill = fault("kill", 2, { targets: ["n1"] });

  t.match(sentenceOf(kill, powerLoss), /^Lost write on k \(.*kill n1 at 2\.0 s and the power loss/);
  t.match(
    sentenceOf(kill, call(3, "read", null, ["a"]), call(4, "add", "a"), powerLoss),
    "on k after the power loss",
  );
  const armed = fault("power-loss-at-io", 5, {
    targets: ["n1"],
    detail: { operation: "fsync log" },
  }).map((line) => (line.f === "inject" ? { ...line, time: 0 } : line));
  t.match(
    sentenceOf(armed, [nemesis(5, "injected", { id: "power-loss-at-io-5" })]),
    "after the power loss of n1 at 5.0 s (before fsync log)",
  );
  t.notMatch(sentenceOf(fault("power-loss", 0)), "power loss");
  t.notMatch(sentenceOf(fault("power-loss", 5, { detail: { survives: "all" } })), "power");
});

t.test("a pass needs a read of earlier writes after the last power loss", async (t) => {
  const judged = (read: Line[]) => verdictOf(loadFrom([put(1, 0), powerLoss, read]), passed);

  t.match(judged(call(7, "get", null)), {
    verdict: /^valid$/,
    faults: [{ unsyncedLostMs: { n1: 1500, n2: 1500, n3: 1500 } }],
  });
  for (const read of [call(4, "get", null), call(7, "get", null, null, "other"), put(7, 1)]) {
    t.match(judged(read), { verdict: "vacuous", vacuousCodes: ["unread-after-power-loss"] });
  }
});

t.test("durability does not hold next to a failed check", async (t) => {
  const load = loadFrom([put(1, 0), powerLoss, call(7, "get", null)]);
  const statusWith = (verdict: CheckerResult["verdict"]) =>
    verdictOf(load, [
      { ...(passed[0] as CheckerResult), checker: "linearizable", verdict },
    ]).claims?.find(({ id }) => id === "durability")?.status;
  t.same([statusWith("valid"), statusWith("invalid")], ["held", "undecided"]);
});

t.test("a real run without a power loss says that durability was not tested", async (t) => {
  const system = registries.systems.get("raft-kv") as System;
  const judged = (driver: object, faults: Line[] = []) => {
    const terms = termsOf({ workload, system, driver: driver as Driver });
    return verdictOf(loadFrom([put(1, 0), faults, call(7, "get", null)]), passed, terms);
  };
  const why = (driver: object, faults?: Line[]) =>
    judged(driver, faults).exercised?.durabilityNotTested;
  const docker = { name: "docker", hasContainers: true, capabilities: new Set(["power-loss"]) };

  t.match(judged(docker).sentence, /\. Not tested: .*durability\.$/);
  t.match(why(docker), /no power loss .*--nemesis durability/);
  t.match(why({ ...docker, missing: new Map([["power-loss", "rootless"]]) }), /rootless.*doctor/);
  t.match(why({ name: "process" }), "Docker");
  t.equal(why(docker, powerLoss), undefined);
  t.equal(why({ name: "sim", isSimulated: true }), undefined);
});

t.test("a wipe limits the verdict, unless the system promises to survive it", async (t) => {
  const wipe = fault("wipe", 5, {
    targets: ["n1"],
    effect: { down: ["n1"], forgets: ["n1"] },
    silent: ["n1"],
  });
  const load = loadFrom([put(1, 0), wipe]);

  t.match(verdictOf(load, passed), {
    checkedUntilNs: 5e9,
    sentence: /Responses after 5.00 s were not checked/,
  });
  const promised = verdictOf(load, passed, { survivesDataLoss: true });
  t.match(promised, { checkedUntilNs: null, verdict: /^valid$/ });
  t.notMatch(promised.sentence, "Responses after");
  t.same(promised.environment, [], "the node may stay away");
});

const stuck = fault("power-loss", 5, { silent: ["n2"] });
const log = "replaying\nfatal: cannot read wal: EIO\n";

function restarted(lines: readonly Line[][], exits: readonly ClassifiedExit[] = []) {
  const load = loadFrom([put(1, 0), call(70, "get", null), ...lines], exits);
  return verdictOf(load, [...passed, ...checkRestarts(load, { n2: "replaying\n" })]);
}

t.test("a node that stays silent after a power loss is a finding", async (t) => {
  const { verdict, sentence, environment, checks } = restarted([stuck]);

  t.equal(verdict, "invalid");
  t.match(
    sentence,
    /^Failed restart: n2 did not come back after the power loss at 5\.0 s: .*60 s.*timeouts\.restart/,
  );
  t.notMatch(sentence, "crashed");
  t.same(environment, []);
  t.same(checks.at(-1)?.stats?.["lastLines"], { n2: ["replaying"] });
});

t.test("a node that hangs after a kill or a pause is no failure of the environment", async (t) => {
  const kill = fault("kill", 5, { silent: ["n2"] });
  const pause = fault("pause", 5, { effect: { paused: nodes }, silent: ["n2"] });
  const judged = (lines: Line[], fields: object) =>
    lines.map((line) =>
      line.f === "judge" ? { ...line, value: { ...(line.value as object), ...fields } } : line,
    );
  const failedAfter = (lines: Line[], exits: ClassifiedExit[] = []) => {
    const { verdict, environment, checks } = restarted([lines], exits);
    return [verdict, environment, checks.find(isOfRestarts)?.stats?.["nodes"]];
  };
  const exit = classifyExit(
    processExit({ node: "n2", atNs: 6e9, log: "panic\n", ending: endingOf(1) }),
  );
  const silent = { n2: "silent" };

  t.match(restarted([kill]).sentence, /^Failed restart: n2 did not come back after the kill at 5/);
  t.same(failedAfter(pause), ["invalid", [], ["n2"]]);
  t.same(failedAfter(judged(kill, { looks: {}, notReady: ["n3"] })), ["invalid", [], ["n3"]]);
  t.same(failedAfter(kill, [{ ...exit, blame: "nobody" }]), ["invalid", [], ["n2"]]);
  t.equal(failedAfter(kill, [exit])[2], undefined, "`exits` reports a crash");
  const lateExit = { ...exit, node: "api", atNs: 70e9 };
  t.same(failedAfter(kill, [lateExit]), ["invalid", [], ["n2"]], "its caller crashes later");
  t.match(failedAfter(judged(kill, { looks: {} })), ["valid", [/still in effect/]], "all respond");
  const cut = fault("partition", 2, { effect: { cut: [{ from: "n1", to: "n2" }] } });
  const rot = fault("disk", 2, { targets: ["n3"], detail: { kind: "rot" } });
  for (const earlier of [judged(cut, { healed: false }), rot])
    t.equal(failedAfter([...earlier, ...kill])[0], "unknown");
  const hungBefore = judged(pause, { looks: { before: silent, after: silent } });
  t.same(failedAfter(hungBefore), ["unknown", [], ["n2"]]);
});

t.test("a disk error at startup after a power loss is not the host's", async (t) => {
  const after = (lines: Line[], status = 1, atNs = 6e9) =>
    classifyExit(processExit({ node: "n2", atNs, log, ending: endingOf(status) }), {
      records: loadFrom([lines]).records,
      topology: { groups: [] },
      recoveryMs: 0,
    });
  const { sentence, environment } = restarted([stuck], [after(stuck)]);

  t.match(sentence, /^Failed restart: n2 .* exited during startup with cannot read wal: EIO/);
  t.same(environment, []);
  t.equal(after(fault("kill", 5)).blame, "host", "after a kill");
  t.equal(after(stuck, 137).blame, "host", "killed from outside");
  t.equal(after(powerLoss, 1, 600e9).blame, "host", "long after its recovery");
});

t.test("a silent node is not blamed for a slow machine or for damaged files", async (t) => {
  const stall = (ms: number) => [nemesis(40, "stall", { ms })];
  const rot = fault("disk", 2, { targets: ["n2"], detail: { kind: "rot" } });

  t.match(restarted([stuck, stall(20_000)]), { verdict: "unknown", sentence: /machine stalled/ });
  t.equal(restarted([stuck, stall(600)]).verdict, "invalid", "one short stall explains nothing");
  const damaged = restarted([rot, stuck]);
  t.equal(damaged.verdict, "valid");
  t.same(damaged.environment, []);
});

const forgets = { down: ["n3"], forgets: ["n3"], damaged: ["n3"] };
const wiped = { targets: ["n3"], effect: forgets };

t.test("a real run whose checks end at its first fault is vacuous", async (t) => {
  const codesOf = (lines: Line[][], terms: Partial<RunTerms>) =>
    verdictOf(loadFrom(lines), passed, terms).vacuousCodes ?? [];
  const real = { isRealCluster: true, whyNoPowerLoss: "none" };
  const wipe = fault("wipe", 5, wiped);
  t.ok(codesOf([wipe], real).includes("beyond-limits"));
  t.notOk(codesOf([wipe], { ...real, survivesDataLoss: true }).includes("beyond-limits"));
  t.notOk(codesOf([fault("kill", 2), wipe], real).includes("beyond-limits"));
});

t.test("the summary names a node that never served again after losing data", async (t) => {
  const stayedDown = (...lines: Line[][]) =>
    verdictOf(loadFrom(lines), passed, { survivesDataLoss: true }).exercised?.stayedDown;
  const wipe = fault("wipe", 5, { ...wiped, silent: ["n3"] });
  t.same(stayedDown(wipe), ["n3"]);
  t.equal(stayedDown(fault("wipe", 5, wiped)), undefined);
  t.equal(
    stayedDown(
      wipe,
      call(70, "get", null).map((line) => ({ ...line, node: "n3" })),
    ),
    undefined,
  );
});

t.test("a node that misses its probes but keeps serving clients has not hung", async (t) => {
  const verdictWith = (time: number, node: string) => {
    const served = put(time, 0).map((line) => ({ ...line, node }));
    return checkRestarts(loadFrom([fault("kill", 5, { silent: ["n2"] }), served]), {})[0]?.verdict;
  };

  t.equal(verdictWith(60, "n2"), "unknown");
  t.same([verdictWith(60, "n1"), verdictWith(7, "n2")], ["invalid", "invalid"]);
});
