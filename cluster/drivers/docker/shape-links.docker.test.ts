import t from "tap";
import type { Cluster, Link, LinkState } from "../../interfaces/control.ts";
import type { Counters } from "../../interfaces/counters.ts";
import { type LinkShape, plainLink } from "../../interfaces/link-shape.ts";
import { bootEcho, settled } from "./testing/boot-echo.ts";
import { requireDocker } from "./testing/require-docker.ts";

// Except for one upload, the only traffic is the agents' beacons, 20 per probe.

const link: Link = { from: "n1", to: "n2" };

t.test(
  "packets between containers are lost, delayed and held back",
  await requireDocker(),
  async (t) => {
    const cluster = await bootEcho({
      run: `shape-test-${process.pid}`,
      nodes: ["n1", "n2"],
      needs: new Set(["cut", "shape-links", "exec"] as const),
    });
    t.teardown(() => cluster.down());
    t.ok(cluster.control.capabilities.has("shape-links"));
    const shape = (wanted: Partial<LinkShape> | null): Promise<void> =>
      settled((done) =>
        cluster.control.shapeLinks([link], wanted && { ...plainLink, ...wanted }, done),
      );

    t.equal(await look(cluster), "open");
    await shape({ lossPermille: 1000 });
    t.equal(await look(cluster), "cut", "all are lost");
    const lost = await counted(cluster);
    t.ok(lost.framesLost > 0 && lost.framesLost === lost.framesRisked, JSON.stringify(lost));

    await shape({ delayMinMs: 300, delayMaxMs: 400 });
    const startMs = performance.now();
    t.equal(await look(cluster), "open", "late ones arrive");
    t.ok(performance.now() - startMs >= 300, "not before their time");
    const late = await counted(cluster);
    t.ok(late.framesDelayed > 0);
    t.equal(late.framesLost, lost.framesLost, "a link that is only slow loses nothing");

    await shape({ isClogged: true });
    t.equal(await look(cluster), "cut", "nothing arrives over a clogged link");
    t.ok((await counted(cluster)).framesClogged > 0);

    await shape({ nsPerByte: 1e9 });
    t.equal(await look(cluster), "open", "the tightest limit is not a cut");

    await shape({ nsPerByte: 10_000, delayMinMs: 5, delayMaxMs: 5, isOrdered: true });
    const tookMs = await upload(cluster, 150_000);
    t.ok(tookMs >= 1500, `150 kB took ${tookMs} ms at 100 kB/s`);
    const { "nsPerByte.met": bytes = 0, "nsPerByte.hit": delayed = 0 } = await counted(cluster);
    t.ok(bytes > 150_000 && delayed > 0, `the kernel counted ${bytes} bytes`);
    t.ok(tookMs < (3 * bytes) / 100, "the limit is not much tighter than requested");

    await shape(null);
    await shape(null);
    const healed = await counted(cluster);
    t.equal(await look(cluster), "open");
    t.same(await counted(cluster), healed, "nothing meets a link that is healed");
    await t.rejects(shape({ duplicatePermille: 100 }), { message: /cannot duplicate/ });
  },
);

t.test(
  "the latency between zones adds to faults, and outlasts them",
  await requireDocker(),
  async (t) => {
    const cluster = await bootEcho({
      run: `zones-test-${process.pid}`,
      nodes: ["n1", "n2"],
      needs: new Set(["kill", "shape-links", "exec"] as const),
      zoning: { zones: { a: ["n1"], b: ["n2"] }, zoneLatencyMs: 150 },
    });
    t.teardown(() => cluster.down());
    const { control } = cluster;
    // Each timer on the way may fire a millisecond early.
    const takes = async (leastMs: number) => {
      const tookMs = await upload(cluster, 1);
      t.ok(tookMs >= leastMs - 5, `a round trip took ${tookMs} ms`);
    };

    await takes(300);
    t.equal((await counted(cluster)).framesDelayed, 0, "it is no evidence of a fault");
    await settled((done) =>
      control.shapeLinks([link], { ...plainLink, delayMinMs: 200, delayMaxMs: 200 }, done),
    );
    await takes(500);
    await settled((done) => control.shapeLinks([link], null, done));
    const healed = await counted(cluster);
    await settled((done) => control.kill("n2", done));
    await settled((done) => control.start("n2", done));
    await takes(300);
    t.same(await counted(cluster), healed);
  },
);

function look({ control }: Cluster): Promise<LinkState | undefined> {
  return new Promise((resolve, reject) => {
    control.probeLinks([link], (error, [state]) => (error ? reject(error) : resolve(state)));
  });
}

function counted({ control }: Cluster): Promise<Counters> {
  return new Promise((resolve, reject) => {
    control.counters(link.from, (error, counters) => (error ? reject(error) : resolve(counters)));
  });
}

/** Sends bytes over TCP, and returns the milliseconds from the connection to their end, as the receiver saw them. */
async function upload({ control }: Cluster, bytes: number): Promise<number> {
  const run = (node: string, code: string) =>
    control.exec?.(node, ["node", "-e", code], new AbortController().signal);
  const [tookMs] = await Promise.all([
    run(
      link.to,
      `const server = net.createServer((socket) => {
      const start = Date.now();
      socket.write("go");
      socket.resume().on("end", () => { console.log(Date.now() - start); server.close(); });
    }).listen(7777);`,
    ),
    run(
      link.from,
      `(function send() {
      const socket = net.connect(7777, "${link.to}").on("error", () => setTimeout(send, 50));
      socket.once("data", () => socket.end(Buffer.alloc(${bytes})));
    })();`,
    ),
  ]);
  return Number(tookMs);
}
