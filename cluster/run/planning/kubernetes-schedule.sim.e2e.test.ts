import t from "tap";
import { parse } from "yaml";
import { fiveNodes } from "../../../nemesis/testing/fake-cluster.ts";
import { nemesisLine } from "../../../workloads/src/clients/recorder.ts";
import type { Control, Driver } from "../../interfaces/control.ts";
import type { PodControl, PodState } from "../../interfaces/pods.ts";
import type { System } from "../../interfaces/system.ts";
import type { Topology } from "../../interfaces/topology.ts";
import { defaultFaults } from "../../systems/default-workload.ts";
import type { SystemFile } from "../../systems/system-file.ts";
import { type Behavior, runVirtualSystem, type VirtualRun } from "../testing/virtual-system.ts";
import { evaluateRunNow } from "../verdict/evaluate-run.ts";
import type { ClassifiedExit } from "../verdict/exits/classify-exit.ts";
import { whyNot } from "./supported-faults.ts";

const deployment = {
  kind: "kubernetes",
  roles: [],
  mayUseApi: true,
} as unknown as SystemFile["deployment"];
const topology: Topology = {
  groups: [{ name: "db", nodes: fiveNodes, quorum: "majority" }],
  roles: { db: fiveNodes },
  entry: ["primary"],
  services: { primary: fiveNodes },
};
const replacements = ["leader-pod-deleted", "pod-evicted", "rollout-of-db"];
const withoutAgent = () => ({ capabilities: new Set(["replace-pod", "lose-messages"] as const) });

/** Runs a store behind a Service, whose proxy always has traffic. */
function run(behavior: Behavior, file: Partial<SystemFile> = {}, keys: object = {}): VirtualRun {
  const driver: Behavior["driver"] = (control, clock) => ({
    loseMessages: (_name, _loss, done) => clock.setTimer(20, () => done(null)),
    clientTraffic: (_name, done) => done(null, { requests: clock.now(), lost: clock.now() }),
    ...behavior.driver?.(control, clock),
  });
  const system = { deployment, topology: () => topology, ...file };
  return runVirtualSystem({ ...behavior, driver }, system, { rate: "10/s", ...keys });
}

function withPods(change: (pods: PodControl) => Partial<PodControl>): Behavior {
  return {
    driver: ({ pods }) => ({
      ...withoutAgent(),
      ...(pods && { pods: { ...pods, ...change(pods) } }),
    }),
  };
}

function withState(state: Partial<PodState>): Behavior {
  return withPods(({ describe }) => ({
    describe: (node) => ({ ...(describe(node) as PodState), ...state }),
  }));
}

const claim = ({ claims }: VirtualRun, id: string) => claims?.find((one) => one.id === id);
const injected = ({ records }: VirtualRun, kind: string) =>
  records.filter(({ fault, injectedAt }) => fault === kind && injectedAt !== null);
const only = (...faults: object[]) => ({
  nemesis: { sequential: true, faults, quiet: { last: "30s" } },
});

t.test("the default run attacks the leaders behind a Service, and can be replayed", async (t) => {
  const result = run({});

  t.equal(result.verdict, "valid", result.sentence);
  for (const name of [...replacements, "leader-loses-api-server", "leader-cut-off-from-peers"])
    t.match(claim(result, `situation/${name}`), { need: "required", status: "held" }, name);
  t.match(claim(result, "failover"), { need: "required", status: "held" });
  t.match(claim(result, "fault/disk"), { need: "excluded" });
  t.notOk(claim(result, "situation/leader-loses-db"), "the role behind it coordinates nothing");
  for (const { targets, leader } of injected(result, "cut-api")) t.same(targets, [leader]);
  const replay = run({}, {}, { nemesis: parse(result.schedule) });
  t.match(injected(replay, "lose-messages"), [{ targets: ["primary"], effective: true }]);
});

t.test("an isolated leader owes a failover, unless the system may use the API", async (t) => {
  const owes = (keys: object) => {
    const result = run({}, { deployment: { ...deployment, ...keys } });
    return injected(result, "partition").some(
      ({ situation, effect }) => situation === "leader-cut-off-from-peers" && !effect.excused,
    );
  };

  t.same([{ mayUseApi: false }, {}].map(owes), [true, false]);
});

t.test("a Service is never taken for the leader", async (t) => {
  const entry = ["a", "b", "c", "d", "e"];
  const services = Object.fromEntries(entry.map((name) => [name, fiveNodes]));
  const file = { topology: () => ({ ...topology, entry, services }) };
  const result = run({ reveals: "node", driver: withoutAgent }, file);

  t.match(result, { verdict: /^valid$/, exercised: { leader: "unknown" } });
  t.same(
    injected(result, "delete-pod")
      .slice(0, 5)
      .flatMap(({ targets }) => targets),
    fiveNodes,
  );
});

t.test("without the agent, the default run and the search use the other faults", async (t) => {
  const result = run({ driver: withoutAgent });
  const search = run({ driver: withoutAgent }, {}, { search: true, duration: "40s" });

  t.equal(result.verdict, "valid", result.sentence);
  t.match(claim(result, "failover"), { need: "excluded" });
  t.equal(search.verdict, "valid", search.sentence);
  const driver = {
    ...withoutAgent(),
    missing: new Map([["clock", "no agent"]]),
  } as unknown as Driver;
  const plan = { driver, system: { deployment } as System };
  t.equal(whyNot({ needs: "clock" }, plan), "no agent");
  t.match(whyNot({ needs: "power-loss" }, plan), /volumes of a pod/);
});

t.test("an application's pods are replaced, also without a call graph", async (t) => {
  const roles = { api: ["n1", "n2", "n3"], db: ["n4"], ui: ["n5"] };
  const application = { excluded: ["ui"], unkillable: ["db"] };
  const driver = () => ({ ...withoutAgent(), calls: undefined }) as unknown as Control;
  const own = { ...topology, roles, application, services: { primary: roles.api } };
  const result = run({ driver, reveals: "nothing" }, { topology: () => own });

  t.equal(result.verdict, "valid", result.sentence);
  for (const name of ["rollout-of-api", "db-pod-deleted", "pod-evicted"])
    t.match(claim(result, `situation/${name}`), { status: "held" }, name);
  t.notOk(result.records.some(({ targets }) => targets.includes("n5")));
  t.match(result.exercised?.application?.edges, [
    { callee: "api", faults: { "lose-messages": Number } },
  ]);
  t.ok(result.exercised?.application?.notTested.some(({ reason }) => reason === "not-killed"));
});

t.test("a search must also reach a pod", async (t) => {
  const { nemesis } = only({ fault: "lose-messages", for: "5s", optional: true, situation: "a" });
  const result = run({ driver: withoutAgent }, {}, { nemesis: { ...nemesis, episodes: true } });

  t.equal(result.verdict, "vacuous");
  t.match(claim(result, "fault/pods/any"), { need: "required", reason: /no fault/ });
});

t.test("a pod that would lose its data, or not return, is left alone", async (t) => {
  for (const [state, reason] of [
    [
      { volatileData: "the emptyDir at /data" },
      /emptyDir at \/data, and `survives` lacks `data-loss`/,
    ],
    [{ isManaged: false }, /no controller/],
  ] as const) {
    const result = run(withState(state));

    t.match(result, { verdict: "vacuous", sentence: /no fault reached a pod/ });
    for (const id of ["fault/delete-pod", ...replacements.map((name) => `situation/${name}`)])
      t.match(claim(result, id), { need: "excluded", reason }, id);
  }
});

t.test("with `data-loss`, only a minority of pods loses its data", async (t) => {
  const file = { survives: [...defaultFaults, "data-loss"] };
  const each = fiveNodes.map((nodes) => ({ fault: "delete-pod", nodes, for: "1s" }));
  const result = run(
    withState({ volatileData: "its files" }),
    file,
    only(...each, { fault: "rollout", for: "1s" }),
  );

  t.equal(result.verdict, "valid", result.sentence);
  t.equal(new Set(result.records.flatMap(({ effect }) => effect.forgets ?? [])).size, 2);
  t.match(claim(result, "fault/rollout"), { need: "excluded", reason: /no more than 2 of 5/ });
});

t.test("a refused eviction is excluded, but one that does nothing is missing", async (t) => {
  const evict = (refusal: string | null) =>
    run(
      withPods(({ remove }) => ({
        remove: (node, how, done) =>
          how === "evict" ? done(null, refusal) : remove(node, how, done),
      })),
    );
  const result = evict("the budget db");

  t.equal(result.verdict, "valid", result.sentence);
  t.same(injected(result, "evict-pod"), []);
  t.match(claim(result, "situation/pod-evicted"), { need: "excluded", reason: /the budget db/ });
  t.equal(evict(null).verdict, "vacuous");
});

/** Kubernetes delays these nodes from 8 s to 100 s, and they are not ready from 8 s to `readyMs`. */
function delaying(nodes: readonly string[], readyMs = 100_000, isDelayed = true): Behavior {
  return {
    driver: ({ pods }, clock) => {
      const isOut = (node: string, toMs: number) =>
        nodes.includes(node) && clock.now() > 8e9 && clock.now() < toMs * 1e6;
      const describe = (node: string) => ({
        ...(pods?.describe(node) as PodState),
        isDelayed: isDelayed && isOut(node, 100_000),
      });
      return {
        isReady: (node, done) => done(!isOut(node, readyMs)),
        ...(pods && { pods: { ...pods, describe, delayMaxMs: 400_000 } }),
      };
    },
  };
}

t.test("only the nodes that Kubernetes delays count as down, also after a heal", async (t) => {
  const hangs: Behavior["hangs"] = (_, nowMs) => nowMs > 8000 && nowMs < 100_000;
  const keys = {
    duration: "130s",
    nemesis: { faults: [{ fault: "pause", nodes: "n5", at: "2s", for: "3s" }] },
  };
  const verdictOf = (...nodes: string[]) => run({ ...delaying(nodes), hangs }, {}, keys).verdict;

  t.equal(verdictOf("n3", "n4", "n5"), "valid");
  t.equal(verdictOf("n1"), "vacuous", "another node must take over from the leader");
  t.equal(verdictOf("n5"), "vacuous");
});

t.test("the wait for a ready node is extended only while Kubernetes delays it", async (t) => {
  const pause = () => ({ fault: "pause", nodes: "n4", for: "9s" });
  const givesUp = (isDelayed: boolean) =>
    run(delaying(["n5"], 105_000, isDelayed), {}, only(pause(), pause())).evidence.load.ops.some(
      ({ f }) => f === "unready",
    );

  t.same([true, false].map(givesUp), [false, true]);
});

t.test("a rollout outwaits a back-off, and `ready` replaces the pod's probe", async (t) => {
  const rollout = { fault: "rollout", for: "1s" };
  const later = { duration: "180s", nemesis: { faults: [{ ...rollout, at: "9s" }] } };

  t.equal(run(withState({ isReady: false }), {}, only(rollout)).verdict, "valid");
  t.equal(run(delaying(["n5"], 140_000), {}, later).verdict, "valid");
});

t.test("a rollout stops at a pod that is not ready, which is a failed restart", async (t) => {
  const behavior = { ...withState({ isReady: false }), lacksReadyProbe: true };
  const result = run(behavior, {}, only({ fault: "rollout", for: "1s" }));

  t.match(result, { verdict: "invalid", sentence: /n5 did not come back after the rollout/ });
  t.match(result.records[0]?.looks.after, { pods: { n4: { uid: "n4-0" }, n5: { uid: "n5-1" } } });
});

t.test("a rollout does not outwait a crash loop", async (t) => {
  const state = withState({ isReady: false, isDelayed: true, isCrashLooping: true });
  const result = run(
    { ...state, lacksReadyProbe: true },
    {},
    only({ fault: "rollout", for: "1s" }),
  );

  t.match(result, { verdict: "invalid", sentence: /did not come back/ });
});

t.test("a crash loop makes the earlier delays count", async (t) => {
  const driver: Behavior["driver"] = ({ pods, start }, clock) => {
    const isLoop = () => clock.now() > 90e9;
    const describe = (node: string) => ({
      ...(pods?.describe(node) as PodState),
      ...(node === "n5" && { isDelayed: clock.now() > 5e9, isCrashLooping: isLoop() }),
    });
    return {
      start: (node, done) => clock.setTimer(isLoop() ? 0 : 10_000, () => start(node, done)),
      isReady: (node, done) => done(node !== "n5" || clock.now() < 5e9),
      ...(pods && { pods: { ...pods, describe, delayMaxMs: 400_000 } }),
    };
  };
  for (const fault of [{ fault: "kill", nodes: "n5" }, { fault: "rollout" }]) {
    const { sentence } = run({ driver }, {}, only({ ...fault, for: "1s" }));
    t.match(sentence, /n5 did not come back .* not ready [78]\d s after/);
  }
});

t.test(
  "an outage proves nothing if stalls are unseen, and a finding names emptied volumes",
  async (t) => {
    const hangs: Behavior["hangs"] = (_, nowMs) => nowMs > 5000;
    const after = (line: ReturnType<typeof nemesisLine>) =>
      run({ hangs, firstLines: [line] }, {}, only({ fault: "kill", nodes: "all", for: "5s" }));

    t.match(after(nemesisLine("unseen-stalls", { reason: "it may starve" })), {
      verdict: "unknown",
      sentence: /but it may starve/,
    });
    t.match(after(nemesisLine("emptied", { node: "n5", paths: ["/tmp"] })), {
      verdict: "invalid",
      sentence: /\(n5\).* volumes: \/tmp/,
    });
  },
);

t.test("no service is owed while a pod is cut off from the API server", async (t) => {
  const hangs: Behavior["hangs"] = (_, nowMs) => nowMs > 3000 && nowMs < 60_000;
  const verdictOf = (fault: string) =>
    run({ hangs }, {}, only({ fault, nodes: "n5", for: "60s" })).verdict;

  t.equal(verdictOf("cut-api"), "valid");
  t.not(verdictOf("pause"), "valid");
});

t.test("the kubelet's back-off counts toward no limit", async (t) => {
  const verdictOf = (delayMaxMs: number, outageMs = 0) => {
    let starts = 0;
    // The first start fails, so the back-off falls into the verification of the heal.
    const driver: Behavior["driver"] = ({ pods, start }, clock) => ({
      ...(pods && { pods: { ...pods, delayMaxMs } }),
      start: (node, done) =>
        ++starts === 1
          ? done(null)
          : clock.setTimer(starts === 2 ? 80_000 : 1, () => start(node, done)),
    });
    const hangs: Behavior["hangs"] = (_, nowMs) => nowMs > 6000 && nowMs < 6000 + outageMs;
    return run({ driver, hangs }, {}, only({ fault: "kill", nodes: "n5", for: "4s" })).verdict;
  };

  t.equal(verdictOf(100_000), "valid");
  t.equal(verdictOf(0), "invalid");
  t.equal(verdictOf(100_000, 79_000), "vacuous", "the other nodes still owe service");
});

t.test("a failover is missing even if a liveness probe ended the pause", async (t) => {
  const pause = { fault: "pause", nodes: "leader", until: "failover", for: "30s" };
  const { evidence, verdict } = run({ failoverMs: Infinity }, {}, only(pause));
  const exit = { node: "n1", atNs: 10e9, reason: "killed", blame: "nobody" } as ClassifiedExit;

  t.equal(verdict, "vacuous");
  t.equal(
    evaluateRunNow({ ...evidence, load: { ...evidence.load, exits: [exit] } }).verdict,
    "vacuous",
  );
});
