import { setTimeout as sleep } from "node:timers/promises";
import t from "tap";
import { type LinkShape, plainLink } from "../../interfaces/link-shape.ts";
import { PacketLine } from "./packet-line.ts";

const ids = Array.from({ length: 30 }, (_, at) => at);

type Arrived = { readonly id: number; readonly atMs: number };

function openLine(): {
  line: PacketLine<number>;
  arrived: Arrived[];
  shape(to: Partial<LinkShape> | null): Promise<void>;
} {
  const arrived: Arrived[] = [];
  const line = new PacketLine<number>((id, passes) => {
    if (passes) arrived.push({ id, atMs: performance.now() });
  });
  return { line, arrived, shape: (to) => line.setShape(to && { ...plainLink, ...to }) };
}

const idsOf = (arrived: readonly Arrived[]): number[] => arrived.map(({ id }) => id);

t.test("packets keep their order on an ordered link, whatever their delays", async (t) => {
  const { line, arrived, shape } = openLine();
  await shape({ delayMinMs: 20, delayMaxMs: 60, isOrdered: true });
  const sentMs = performance.now();
  for (const id of ids) void line.take(id);
  await shape(null);
  t.same(idsOf(arrived), ids);
  t.ok(
    arrived.every(({ atMs }) => atMs - sentMs > 18),
    "none before its time",
  );
  t.equal(line.counts.framesDelayed, ids.length);
});

t.test("a clogged link also holds packets in flight, and releases them in order", async (t) => {
  const { line, arrived, shape } = openLine();
  await shape({ delayMinMs: 20, delayMaxMs: 20, isOrdered: true });
  const late = line.take(0);
  await shape({ isClogged: true });
  await late;
  await Promise.all([1, 2, 3].map((id) => line.take(id)));
  t.same(arrived, []);
  await shape(null);
  await line.take(4);
  t.same(idsOf(arrived), [0, 1, 2, 3, 4]);
});

t.test("held packets drain in the configured time, and nothing overtakes them", async (t) => {
  const { line, arrived, shape } = openLine();
  await shape({ isClogged: true, drainMs: 200 });
  await line.take(0);
  await sleep(50);
  await line.take(1);
  const healed = shape(null);
  void line.take(2);
  await healed;
  t.same(idsOf(arrived), [0, 1, 2]);
  const [first, last] = [arrived[0]?.atMs ?? 0, arrived[1]?.atMs ?? 0];
  t.ok(last - first > 150, "as far apart as they were, in proportion");
});
