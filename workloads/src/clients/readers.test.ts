import t from "tap";
import type { Completion, Invocation } from "../../../cluster/interfaces/system.ts";
import { Deadline } from "../../../cluster/interfaces/utilities/deadline.ts";
import { createRng } from "../../../cluster/interfaces/utilities/rng.ts";
import { Interpreter as Routines } from "../../../nemesis/actor/interpreter.ts";
import { createVirtualClock } from "../../../nemesis/testing/virtual-clock.ts";
import { type ModelName, models } from "../models/models.ts";
import { createGenerator } from "./generator.ts";
import { createInterpreter } from "./interpreter.ts";

type Call = Invocation & { readonly home: string | undefined; atMs: number; thread: number };
type Store = (call: Call) => Completion;

const nodes = ["n1", "n2", "n3"];
const refused = { type: "fail", error: "no leader" } as const;
const serves: Store = ({ home, value }) => ({ type: "ok", value, ...(home && { node: home }) });

/** A load of 10 s with a fault at 2 s. Only the readers have a `home`. */
function start(store: Store, own: object = {}, model: ModelName = "register") {
  const { keys, operations } = models[model].load;
  const base = { clients: 3, clientsMax: 3, route: "pinned", timeoutMs: 1000 } as const;
  const workload = { ...base, keys, operations, durationMs: 10_000, readers: true, ...own };
  const clock = createVirtualClock();
  const cluster = { members: nodes, leader: "n1", hasEnded: false };
  const calls: Call[] = [];
  const interpreter = createInterpreter({
    ...{ workload, nodes, clock, originNs: 0, rng: createRng(2), record: () => undefined },
    generator: createGenerator(workload, model, createRng(1)),
    members: () => new Map(cluster.members.map((node) => [node, String(node === cluster.leader)])),
    openClient: (_process, thread, _timeoutMs, { home }) => ({
      close: () => undefined,
      invoke: (invocation, done) => {
        const call = { ...invocation, home, thread, atMs: clock.now() / 1e6 };
        calls.push(call);
        clock.setTimer(5, () => done(store(call)));
      },
    }),
  });
  interpreter.start(() => Object.assign(cluster, { hasEnded: true }));
  clock.setTimer(2000, () => interpreter.followFault({ f: "inject", value: {} } as never));
  const readsOf = (node: string, fromMs = 0) =>
    calls.filter(({ home, atMs }) => home === node && atMs >= fromMs);
  return { clock, cluster, calls, interpreter, readsOf };
}

t.test("each node's reader reads the last write, and hurries while it is refused", async (t) => {
  let last: unknown;
  const store: Store = (call) => {
    const writes = (call.value as string[][]).filter(([f]) => f !== "r");
    if (call.atMs > 5000 && (writes.length > 0 || call.home === "n2")) return refused;
    if (writes.length > 0) last = writes.map(([, key]) => key);
    return serves(call);
  };
  const { clock, cluster, readsOf } = start(store, {}, "list-append");
  clock.run(10_100);

  const steps = readsOf("n1", 5100).map(({ value }) => value as string[][]);
  t.ok(steps.every((one) => one.length === 1 && one[0]?.[0] === "r"));
  const latest = steps.filter((one) => (last as string[]).includes(String(one[0]?.[1])));
  t.ok(latest.length > steps.length / 2 && latest.length < steps.length);
  t.same(
    [steps.length, readsOf("n2", 5100).length].map((n) => Math.round(n / 49)),
    [2, 7],
  );
  t.ok(cluster.hasEnded);
});

t.test("the readers add at most a quarter of a fixed rate", async (t) => {
  const { clock, calls } = start(serves, { ratePerSecond: 10 });
  clock.run(11_000);
  t.equal(calls.filter(({ home }) => home).length, 25);
});

t.test("the readers follow the members", async (t) => {
  const { clock, cluster, interpreter, readsOf } = start(serves);
  clock.run(3000);
  cluster.members = ["n1", "n2", "n4"];
  interpreter.reopenClients();
  clock.run(1000);
  t.same([readsOf("n3", 3001).length, readsOf("n4").length], [0, 18]);
});

t.test("a model without a plain read has no readers", async (t) => {
  for (const model of ["queue", "fenced-lock"] as const) {
    const { clock, readsOf } = start(() => refused, {}, model);
    clock.run(1000);
    t.same(readsOf("n1"), [], model);
  }
});

/** The members that are blamed, if `n2` leads after the fault. */
function blamed(before: Store, after: Store): string[] {
  const { clock, cluster, interpreter } = start((call) =>
    (call.atMs < 2000 ? before : after)(call),
  );
  clock.run(2100);
  cluster.leader = "n2";
  clock.run(8000);
  const left: string[] = [];
  function* routine() {
    const all = yield* interpreter.awaitMembers(new Deadline(clock, 4000), () => true);
    t.equal(all.length, 3);
    left.push(...all.flatMap(({ node, isServed }) => (isServed ? [] : node)));
  }
  new Routines(clock).spawn(routine());
  clock.run(5000);
  return left;
}

t.test("a member must respond as the nodes of its present role did", async (t) => {
  const only =
    (...serving: string[]): Store =>
    (call) =>
      serving.includes(call.home ?? "") ? serves(call) : refused;
  const passesOn =
    (leader: string): Store =>
    (call) =>
      call.isDirect && call.home !== leader ? refused : { type: "ok", node: leader };
  const stuck = only("n1", "n2");

  t.same(blamed(serves, serves), []);
  t.same(blamed(serves, stuck), ["n3"]);
  t.same(
    blamed(serves, (call) => (call.atMs > 13_500 ? serves : stuck)(call)),
    [],
    "late",
  );
  t.same(
    blamed(serves, (call) => (call.thread > 5 ? serves : stuck)(call)),
    [],
    "stuck client",
  );
  t.same(blamed(only("n1"), only("n2")), [], "followers always refuse");
  t.same(blamed(only("n1"), only("n1")), ["n2"]);
  t.same(blamed(passesOn("n1"), passesOn("n2")), [], "followers always pass reads on");
  t.same(blamed(serves, passesOn("n2")), ["n1", "n3"]);
});

t.test("transactions pause in their share of the time, well within the timeout", async (t) => {
  const { clock, calls } = start(serves, { pauses: "30%", timeoutMs: 500 }, "list-append");
  clock.run(11_000);

  const slow = calls.filter(({ pauseMs }) => pauseMs);
  const totals = slow.map(({ pauseMs = 0, value }) => pauseMs * (value as unknown[]).length);
  t.ok(slow.every(({ atMs, value }) => atMs % 2000 < 600 && (value as unknown[]).length > 1));
  t.ok(Math.max(...totals) > 90 && Math.max(...totals) < 105);
});
