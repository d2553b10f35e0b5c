import t from "tap";
import type { CustomOperation } from "../../../cluster/interfaces/custom-operations.ts";
import { groupBy } from "../../../reports/group-by.ts";
import { models } from "../models/models.ts";
import { runClients, type Sent } from "../testing/run-clients.ts";
import { objectsOf } from "./application/objects.ts";

const collisions = "50%";

function collisionsIn(sent: readonly Sent[]) {
  return groupBy(sent, ({ atMs }) => String(atMs)).filter((all) => all.length > 1);
}

t.test("Poisson arrivals come in bursts, keep the mean rate and last to the end", async (t) => {
  const shortGaps = (sent: readonly Sent[]) =>
    sent.filter(({ atMs }, at) => atMs - (sent[at - 1]?.atMs ?? -10) < 10).length;
  const { sent, endMs } = runClients({ workload: { arrivals: "poisson" } });

  t.ok(Math.abs(sent.length - 1000) < 100, `${sent.length} operations`);
  t.ok(Math.abs(shortGaps(sent) - 95) < 30, "1 - 1/e^0.1 of the gaps are below 10 ms");
  t.ok(shortGaps(runClients({}).sent) < 15);
  t.ok(endMs >= 100_000 && endMs < 100_005, `ended at ${endMs} ms`);
});

t.test(
  "staggered arrivals start at once, and have uniform gaps of up to twice the mean",
  async (t) => {
    const { sent } = runClients({ workload: { arrivals: "staggered" } });
    const gaps = sent
      .slice(1)
      .map(({ atMs }, at) => atMs - Number(sent[at]?.atMs))
      .sort((a, b) => a - b);
    const distance = Math.max(...gaps.map((ms, at) => Math.abs(ms / 200 - at / gaps.length)));

    t.equal(sent[0]?.atMs, 0);
    t.ok(distance < 0.052, `the Kolmogorov-Smirnov distance ${distance} passes at the 1% level`);
  },
);

t.test("a staggered arrival waits for a client, until the end of the load", async (t) => {
  const load = { clients: 1, clientsMax: 1, ratePerSecond: 100_000, durationMs: 100 };
  const { sent, interpreter, endMs } = runClients({ workload: { ...load, arrivals: "staggered" } });

  t.equal(interpreter.counts().droppedArrivals, 0);
  t.ok(Number(sent.at(-1)?.atMs) > 90 && endMs < 110, `ended at ${endMs} ms`);
});

t.test("collisions keep the rate, and go through different nodes", async (t) => {
  const { sent, interpreter } = runClients({ workload: { collisions } });
  const all = collisionsIn(sent);

  t.match(interpreter.counts(), { ok: 1000, droppedArrivals: 0 });
  t.strictSame([...new Set(all.map(({ length }) => length))].sort(), [2, 3, 4]);
  t.ok(all.every((one) => new Set(one.map(({ node }) => node)).size === Math.min(3, one.length)));
  t.ok(all.every((one) => one.every(({ f, key }) => f === "write" && key === one[0].key)));
});

t.test("a collision without an idle client drops nothing", async (t) => {
  const workload = { collisions, clients: 2, clientsMax: 2, ratePerSecond: 2 };
  t.match(runClients({ workload }).interpreter.counts(), { ok: 200, droppedArrivals: 0 });
});

t.test("collisions leave no long gap at a low rate", async (t) => {
  const { sent } = runClients({ workload: { collisions: "100%", ratePerSecond: 1 } });
  t.ok(sent.every(({ atMs }, at) => atMs - (sent[at - 1]?.atMs ?? 0) < 3000));
});

t.test("the rivals of every model write to one object", async (t) => {
  const workload = { collisions, durationMs: 30_000 };
  for (const model of Object.keys(models)) {
    // The lasting watchers of a feed poll at the same moments.
    const isOfWatcher = ({ f }: { f: string }) => model === "change-feed" && /watch|poll/.test(f);
    const all = collisionsIn(
      runClients({ model, workload }).sent.filter((one) => !isOfWatcher(one)),
    );
    const conflicts = all.filter(([first, ...rivals]) =>
      objectsOf(first).some((object) => rivals.some((one) => objectsOf(one).includes(object))),
    );
    // A client that holds a lock first writes under it and releases it.
    const share = ["mutex", "fenced-lock", "znodes"].includes(model) ? 0.4 : 1;
    t.ok(
      all.length > 10 && conflicts.length >= share * all.length,
      `${model}: ${conflicts.length} of ${all.length}`,
    );
  }
});

t.test("conditional rivals expect the same version", async (t) => {
  const respond = (_sent: Sent, version: number) => ({ type: "ok", value: { version } }) as const;
  const { sent } = runClients({ model: "versioned-kv", respond, workload: { collisions } });
  const versions = collisionsIn(sent).map(
    ([, ...rivals]) => new Set(rivals.map(({ value }) => Object(value).version)).size,
  );
  t.strictSame([...new Set(versions)], [1]);
});

t.test("custom operations collide on what their `from` arguments name", async (t) => {
  const write = { hasKey: false, isReadOnly: false, isFinal: false, weight: 1 };
  const id = { kind: "earlier", f: "reserve", path: ["result", "token"] } as const;
  const custom = new Map<string, CustomOperation>([
    ["reserve", { ...write, args: { name: { kind: "unique" } } }],
    ["pay", { ...write, args: { id, card: { kind: "unique" } } }],
    ["cancel", { ...write, args: { booking: id } }],
  ]);
  const operations = [...custom.keys()].map((f) => ({ f, weight: 1 }));
  const { sent } = runClients({ model: "custom", custom, workload: { collisions, operations } });
  const all = collisionsIn(sent);
  const cards = sent.flatMap(({ value }) => Object(value).card ?? []);

  t.ok(all.every((one) => new Set(one.flatMap((call) => objectsOf(call, custom))).size === 1));
  t.strictSame([...new Set(all.flat().map(({ f }) => f))].sort(), ["cancel", "pay"]);
  t.ok(all.some(([first, second]) => first.f === "pay" && second?.f === "cancel"));
  t.equal(new Set(cards).size, cards.length);
});

t.test("in a closed loop, the next clients write to the same object", async (t) => {
  const repeats = (more: object) => {
    const keys = { count: 1000, choose: "uniform" };
    const workload = { ratePerSecond: undefined, durationMs: 200, keys, ...more } as object;
    return runClients({ workload }).sent.filter(({ key }, at, all) => key === all[at - 1]?.key);
  };
  t.ok(repeats({ collisions }).length > 200);
  t.ok(repeats({}).length < 10);
});

t.test("a phase overrides its group, and a group the workload", async (t) => {
  const { operations } = models.register.load;
  const group = { name: "g", clients: 5, clientsMax: 5, route: "pinned", operations } as const;
  const count = (ofGroup: object, ofPhase: object) => {
    const phase = { name: "p", durationMs: 10_000, ...ofPhase };
    const groups = [{ ...group, ratePerSecond: 10, ...ofGroup }];
    const run = runClients({ workload: { collisions, groups, phases: [phase] } });
    run.interpreter.enterPhase(phase);
    run.clock.run(10_000);
    return collisionsIn(run.sent).length;
  };
  t.ok(count({}, {}) > 0);
  t.equal(count({ collisions: "0%" }, {}), 0);
  t.ok(count({ collisions: "0%" }, { collisions }) > 0);
});
