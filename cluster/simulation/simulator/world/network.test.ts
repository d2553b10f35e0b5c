import t, { type Test } from "tap";
import type { Counter } from "../../../interfaces/counters.ts";
import { type LinkShape, plainLink } from "../../../interfaces/link-shape.ts";
import { createEchoWorld, type EchoWorld, echo } from "../testing/echo-world.ts";
import { calm } from "./background-faults.ts";

const link = { from: "n1", to: "n2" };
const back = { from: "n2", to: "n1" };
const texts = Array.from({ length: 50 }, (_, at) => `frame ${at}`);

function shape(one: EchoWorld, change: Partial<LinkShape> | null): void {
  const whole = change === null ? null : { ...plainLink, ...change };
  one.perform((done) => one.control.shapeLinks([link], whole, done));
}

function sendAll({ send }: EchoWorld): void {
  for (const text of texts) send(link, text);
}

function counted(t: Test, { world }: EchoWorld, counter: Counter, expected: number): void {
  t.equal(world.counters("n1")[counter], expected, counter);
}

const sorted = (all: readonly string[]): readonly string[] => [...all].sort();

t.test("a calm network delivers each frame once", async (t) => {
  const one = createEchoWorld();
  sendAll(one);
  one.runMs(100);
  t.same(sorted(one.heard(link)), sorted(texts));
  counted(t, one, "framesRisked", 0);
});

t.test("a frame sent over a cut link is lost, even if the link heals immediately", async (t) => {
  const one = createEchoWorld();
  one.perform((done) => one.control.cut([link], done));
  sendAll(one);
  one.perform((done) => one.control.join([link], done));
  one.send(link, "later");
  one.runMs(100);
  t.same(one.heard(link), ["later"]);
});

t.test("a lossy link loses some frames in one direction until it is healed", async (t) => {
  const one = createEchoWorld();
  shape(one, { lossPermille: 500 });
  sendAll(one);
  one.send(back, "back");
  one.runMs(100);
  const heard = one.heard(link);
  t.ok(heard.length > 10 && heard.length < 40, `${heard.length} of 50`);
  t.same(one.heard(back), ["back"]);
  counted(t, one, "framesRisked", texts.length);
  counted(t, one, "framesLost", texts.length - heard.length);

  shape(one, null);
  sendAll(one);
  one.runMs(100);
  t.equal(one.heard(link).length, heard.length + texts.length);
});

t.test("a duplicating link delivers frames twice", async (t) => {
  const one = createEchoWorld();
  shape(one, { duplicatePermille: 1000 });
  sendAll(one);
  one.runMs(100);
  t.same(sorted(one.heard(link)), sorted([...texts, ...texts]));
  counted(t, one, "framesDuplicated", texts.length);
});

t.test("a slow link adds the configured delay, and a wide range reorders frames", async (t) => {
  const one = createEchoWorld();
  shape(one, { delayMinMs: 200, delayMaxMs: 200 });
  one.send(link, "late");
  one.runMs(150);
  t.same(one.heard(link), []);
  one.runMs(100);
  t.same(one.heard(link), ["late"]);
  counted(t, one, "framesDelayed", 1);

  shape(one, { delayMinMs: 0, delayMaxMs: 500 });
  sendAll(one);
  one.runMs(600);
  const heard = one.heard(link).slice(1);
  t.same(sorted(heard), sorted(texts));
  t.not(heard.join(), texts.join());
});

t.test("a clogged link keeps frames until it is unclogged", async (t) => {
  const one = createEchoWorld();
  shape(one, { isClogged: true });
  sendAll(one);
  one.runMs(10_000);
  t.same(one.heard(link), []);
  counted(t, one, "framesClogged", texts.length);
  one.perform((done) =>
    one.control.probeLinks([link, back], (error, states) => {
      t.same(states, ["cut", "open"]);
      done(error);
    }),
  );

  shape(one, null);
  one.runMs(100);
  t.same(sorted(one.heard(link)), sorted(texts));
});

t.test("an ordered slow link delivers frames in order, even across a heal", async (t) => {
  const one = createEchoWorld();
  shape(one, { delayMinMs: 50, delayMaxMs: 500, isOrdered: true });
  sendAll(one);
  one.runMs(600);
  t.same(one.heard(link), texts);
});

t.test("a clogged link drains its frames with their relative spacing preserved", async (t) => {
  const one = createEchoWorld();
  shape(one, { isClogged: true, drainMs: 200 });
  one.send(link, "first");
  one.runMs(1000);
  one.send(link, "later");
  one.runMs(100);
  shape(one, null);
  one.runMs(150);
  t.same(one.heard(link), ["first"]);
  one.runMs(100);
  t.same(one.heard(link), ["first", "later"]);
});

t.test("a reset loses frames in flight and held frames, but no later frames", async (t) => {
  const one = createEchoWorld();
  shape(one, { delayMinMs: 200, delayMaxMs: 200 });
  one.send(link, "on its way");
  one.perform((done) => one.control.resetLinks([link], done));
  shape(one, { isClogged: true });
  one.send(link, "held");
  one.runMs(100);
  one.perform((done) => one.control.resetLinks([link], done));
  shape(one, null);
  one.send(link, "later");
  one.runMs(1000);
  t.same(one.heard(link), ["later"]);
  counted(t, one, "linksReset", 2);
  counted(t, one, "framesReset", 2);
});

t.test(
  "a hostile network loses, duplicates and reorders frames without counting that as a fault",
  async (t) => {
    const one = createEchoWorld({
      background: {
        network: {
          ...calm.network,
          lossPermille: 200,
          duplicatePermille: 200,
          slowPermille: 200,
          slowMaxUs: 500_000,
        },
      },
    });
    sendAll(one);
    one.runMs(1000);
    const heard = one.heard(link);
    const distinct = new Set(heard);
    t.ok(distinct.size < texts.length, "lost");
    t.ok(heard.length > distinct.size, "doubled");
    t.not(
      [...distinct].join(),
      [...texts].filter((text) => distinct.has(text)).join(),
      "reordered",
    );
    t.notOk(Object.values(one.world.counters("n1")).some((count = 0) => count > 0));
  },
);

t.test("with separate streams, other traffic does not change a link or a client", async (t) => {
  const observe = (separatesStreams: boolean, extraFrames: number) => {
    const one = createEchoWorld({ separatesStreams });
    for (const text of texts.slice(0, extraFrames)) one.send(back, text);
    shape(one, { lossPermille: 500 });
    sendAll(one);
    one.runMs(100);
    const startNs = one.world.now();
    let roundTripNs = 0;
    one.world.openClientEnv(0).requester.request("n1", echo, 100, () => {
      roundTripNs = one.world.now() - startNs;
    });
    one.runMs(100);
    return { delivered: sorted(one.heard(link)), roundTripNs };
  };
  t.same(observe(true, 3), observe(true, 0));
  t.notSame(observe(false, 3).delivered, observe(false, 0).delivered);
  t.not(observe(false, 3).roundTripNs, observe(false, 0).roundTripNs);
});
