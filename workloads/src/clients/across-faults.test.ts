import { checkers, type Op } from "porcupine-ts";
import t from "tap";
import type { Completion, Invocation } from "../../../cluster/interfaces/system.ts";
import { createRng } from "../../../cluster/interfaces/utilities/rng.ts";
import { createVirtualClock } from "../../../nemesis/testing/virtual-clock.ts";
import { type ModelName, models } from "../models/models.ts";
import { createGenerator } from "./generator.ts";
import { createInterpreter } from "./interpreter.ts";
import { createRecorder } from "./recorder.ts";

type Call = Invocation & { readonly process: number; readonly node: string };
/** Undefined: no response yet. It is asked again every 10 ms, until the client's timeout. */
type Store = (call: Call, nowMs: number) => Completion | undefined;

const nodes = ["n1", "n2", "n3"];
const [faultMs, healMs, durationMs] = [5000, 15_000, 30_000];

/** Runs a load of 30 s, with a fault from 5 s to 15 s. */
function run(model: ModelName, own: object, store: Store, healsAtMs = healMs) {
  const { keys, operations } = models[model].load;
  const base = { clients: 6, clientsMax: 6, route: "pinned", timeoutMs: 1000 } as const;
  const workload = { ...base, keys, operations, durationMs, ...own };
  const clock = createVirtualClock();
  const nowMs = () => clock.now() / 1e6;
  const ops: Op[] = [];
  const journal = { append: (op: Op) => ops.push(op) };
  const generator = createGenerator(workload, model, createRng(1));
  const interpreter = createInterpreter({
    ...{ workload, nodes, generator, clock, originNs: 0, rng: createRng(2) },
    record: createRecorder({ clock, originNs: 0, journal, onFailure: () => undefined }).record,
    openClient: (process, thread, timeoutMs, { home = nodes[thread % 3] ?? "" }) => ({
      close: () => undefined,
      invoke: (invocation, done) => {
        const untilMs = nowMs() + (invocation.patientMs ?? timeoutMs);
        const ask = () => {
          const end = store({ ...invocation, process, node: home }, nowMs());
          if (end || nowMs() >= untilMs) done(end ?? { type: "info", error: "timeout" });
          else clock.setTimer(10, ask);
        };
        clock.setTimer(50, ask);
      },
    }),
  });
  let endMs = Number.NaN;
  interpreter.start(() => {
    endMs = nowMs();
  });
  const note = (f: string) => () => interpreter.followFault({ f, value: { id: "f-1" } } as never);
  clock.setTimer(faultMs, note("inject"));
  clock.setTimer(healsAtMs, note("judge"));
  clock.run(durationMs + 3000);
  const calls = ops.flatMap((op, at) => {
    if (op.type !== "invoke") return [];
    const end = ops.find((other, later) => later > at && other.process === op.process);
    return { ...op, fromMs: op.time / 1e6, toMs: Number(end?.time) / 1e6, outcome: end?.type };
  });
  return {
    ops,
    calls,
    endMs,
    generator,
    long: calls.filter((one) => one.toMs - one.fromMs > 1100),
  };
}

const downUntil =
  (untilMs: number, isHit = (_: Call) => true): Store =>
  (call, nowMs) =>
    nowMs > faultMs && nowMs < untilMs && isHit(call) ? undefined : { type: "ok", value: null };

t.test("patient clients get the late results of their writes", async (t) => {
  const { long } = run("register", { patientClients: 2 }, downUntil(healMs + 2000));

  t.match(long, Array(2).fill({ f: "write", outcome: "ok" }));
  t.equal(long.length, 2);
  t.ok(long.every(({ lateAfter }) => lateAfter === 1e9));
});

t.test("a patient client gives up 3 s after the fault, or when the load ends", async (t) => {
  const ends = (healsAtMs: number) => {
    const { long, endMs } = run("register", { patientClients: 1 }, downUntil(Infinity), healsAtMs);
    t.ok(endMs <= durationMs + 1100);
    return long.map(({ toMs, outcome }) => [toMs, outcome]);
  };

  t.same(ends(healMs), [[healMs + 3000, "info"]]);
  t.same(ends(10 * durationMs), [[durationMs, "info"]]);
});

t.test("each node keeps an ordinary client", async (t) => {
  t.equal(run("register", { patientClients: 6 }, downUntil(healMs)).long.length, 3);
});

t.test("the other clients leave the keys of a write that may hold locks", async (t) => {
  const keys = { count: 1, choose: "uniform" };
  const store = downUntil(healMs, ({ patientMs }) => patientMs !== undefined);
  const { calls, long } = run("register", { patientClients: 1, keys }, store);
  const later = calls.filter(({ fromMs }) => fromMs > Number(long[0]?.fromMs) + 1200);

  t.equal(long[0]?.key, "k0");
  t.same(new Set(later.map(({ key }) => key)), new Set(["k0-1"]));
});

/** During the fault, n1 does not respond. With a lease, its clients lose their locks after 2 s. */
function lockService(hasLease: boolean, checksTokens = true): Store {
  const holders = new Map<unknown, Call>();
  const written = new Map<unknown, unknown>();
  let token = 0;
  return (call, nowMs) => {
    const { f, key, process, node, value } = call;
    const isCut = nowMs > faultMs && nowMs < healMs;
    if (isCut && node === "n1") return { type: "fail", error: "refused" };
    if (hasLease && isCut && nowMs > faultMs + 2000 && holders.get(key)?.node === "n1")
      holders.delete(key);
    if (f === "expire") holders.clear();
    if (f === "read") return { type: "ok", value: written.get(key) ?? { value: null, token: 0 } };
    if (f === "acquire") {
      if (holders.has(key)) return call.patientMs ? undefined : { type: "fail", error: "held" };
      holders.set(key, call);
      return { type: "ok", value: { token: ++token } };
    }
    if (f === "write") {
      if (checksTokens && Object(value).token < Object(written.get(key)).token)
        return { type: "fail", error: "fenced" };
      written.set(key, value);
      return { type: "ok" };
    }
    if (holders.get(key)?.process !== process) return { type: "fail", error: "not-held" };
    holders.delete(key);
    return { type: "ok" };
  };
}

/** Only the held locks' keys are checked, because a regular client may also lose its node by chance. */
function verdictOf(model: "mutex" | "fenced-lock", store: Store) {
  const { ops, generator } = run(model, { heldLocks: 3 }, store);
  const isHeld = ({ key = "" }: Op) => generator.objectsOf({ f: "acquire", key }).length === 0;
  const own = ops.filter(isHeld).map((op, index) => ({ ...op, index }));
  const budget = { stepsMax: 1e7, configurationsMax: 1e6, shouldStop: () => false };
  return checkers["linearizable"]?.check(own, { model }, budget).verdict;
}

t.test("a lock that is held across a fault shows a lease, which only fencing allows", async (t) => {
  t.equal(verdictOf("mutex", lockService(false)), "valid");
  t.equal(verdictOf("mutex", lockService(true)), "invalid");
  t.equal(verdictOf("fenced-lock", lockService(true)), "valid");
  t.equal(verdictOf("fenced-lock", lockService(true, false)), "invalid");
});

t.test("a waiter waits across the fault, and no operation outlasts the load", async (t) => {
  const { long, calls, endMs } = run("mutex", { heldLocks: 3 }, lockService(false));
  const across = long.filter(({ fromMs, toMs }) => fromMs < faultMs && toMs > healMs);

  t.same(across.map(({ outcome }) => outcome).sort(), ["info", "ok"], "one lock is handed over");
  t.ok(calls.every(({ toMs }) => toMs <= endMs));
});

t.test("a waiter with its own timeout stays with the lock that is held", async (t) => {
  const [store, begun] = [lockService(true), new Map<number, number>()];
  const impatient: Store = (call, nowMs) => {
    const end = store(call, nowMs);
    if (end !== undefined) begun.delete(call.process);
    else if (!begun.has(call.process)) begun.set(call.process, nowMs);
    const isLate = nowMs - (begun.get(call.process) ?? nowMs) > 900;
    return isLate ? { type: "info", error: "timeout" } : end;
  };

  t.equal(verdictOf("mutex", impatient), "invalid");
});

t.test("a holder whose release failed continues with a new lock", async (t) => {
  const store = lockService(false);
  const refusing: Store = (call, nowMs) =>
    call.f === "release" && nowMs > healMs && nowMs < healMs + 1000
      ? { type: "fail", error: "no leader" }
      : store(call, nowMs);
  const { calls } = run("fenced-lock", { heldLocks: 3 }, refusing);
  const held = calls.filter(
    ({ lateAfter, outcome, fromMs }) => lateAfter && outcome === "ok" && fromMs > healMs,
  );

  t.ok(held.length > 0, "the lock that is handed over is acquired again");
});

t.test("waiters ask no more often than the rate", async (t) => {
  const store = lockService(false);
  const polling: Store = (call, nowMs) => store({ ...call, patientMs: 0 }, nowMs);
  const { calls } = run("mutex", { heldLocks: 3, ratePerSecond: 1 }, polling);
  const asked = calls.filter(({ lateAfter }) => lateAfter).length;

  t.ok(asked > 20 && asked < 45, `${asked} in 30 s`);
});

t.test("the old holder writes after the waiter, even if both were cut off", async (t) => {
  const paused = (store: Store): Store => {
    let hasExpired = false;
    return (call, nowMs) => {
      if (nowMs > faultMs && nowMs < healMs) return { type: "fail", error: "refused" };
      // The leases end during the pause, but the service notices that only when it resumes.
      if (nowMs >= healMs && !hasExpired) store({ f: "expire", process: -1, node: "" }, nowMs);
      hasExpired ||= nowMs >= healMs;
      return store({ ...call, patientMs: 0 }, nowMs);
    };
  };

  t.equal(verdictOf("fenced-lock", paused(lockService(false))), "valid");
  t.equal(verdictOf("fenced-lock", paused(lockService(false, false))), "invalid");
});
