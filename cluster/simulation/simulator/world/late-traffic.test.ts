import t from "tap";
import { type LinkShape, plainLink } from "../../../interfaces/link-shape.ts";
import type { Outcome } from "../../../interfaces/node-env.ts";
import { firstDifference, run } from "../sweep/testing/replay.ts";
import { append, createEchoWorld, type EchoWorld } from "../testing/echo-world.ts";

const link = { from: "n1", to: "n2" };

function shape(one: EchoWorld, change: Partial<LinkShape> | null): void {
  const whole = change && { ...plainLink, repeatEveryMs: 3_600_000, ...change };
  one.perform((done) => one.control.shapeLinks([link], whole, done));
}

/** A world in which n2 received one frame long ago. */
function withOldFrame(codecs = false): EchoWorld {
  const one = createEchoWorld({ codecs });
  one.control.keepFrames?.();
  one.send(link, "old");
  one.runMs(5000);
  return one;
}

t.test("a frame from before the fault is repeated at a limited rate until the heal", async (t) => {
  for (const codecs of [false, true]) {
    const one = withOldFrame(codecs);
    one.perform((done) => one.control.cut([link], done));
    one.send(link, "lost in the cut");
    shape(one, { repeatEveryMs: 1 });
    one.runMs(3500);
    shape(one, null);
    one.runMs(5000);

    t.same(one.heard(link), ["old", "old", "old", "old", "old"]);
    t.equal(one.world.counters("n1").framesRepeated, 4);
  }
});

t.test("an old frame follows the restart of its receiver", async (t) => {
  for (const onChangePermille of [0, 1000]) {
    const one = withOldFrame();
    shape(one, { onChangePermille });
    one.runMs(2000);
    one.perform((done) => one.control.kill("n2", done));
    one.perform((done) => one.control.start("n2", done));
    one.runMs(300);

    t.same(one.heard(link), onChangePermille === 0 ? [] : ["old"]);
  }
});

t.test("a withheld frame and its retry are missing at first, and one arrives later", async (t) => {
  const one = createEchoWorld();
  shape(one, { withholdPermille: 1000 });
  one.runMs(1000);
  one.send(link, "first");
  one.send(link, "retry");
  one.runMs(2000);
  t.same(one.heard(link), []);
  t.equal(one.world.counters("n1").framesWithheld, 2);

  shape(one, null);
  shape(one, {});
  one.runMs(300);
  t.same(one.heard(link), ["first"]);
});

t.test("a late request arrives once, after its timeout or at the heal", async (t) => {
  const one = createEchoWorld();
  const delay = (delayMaxMs: number | null): void =>
    one.perform((done) => {
      const wanted = delayMaxMs === null ? null : { chancePermille: 1000, delayMaxMs };
      one.control.delayRequests?.("n1", wanted, done);
    });
  const appended = (): number => one.traced.filter((line) => line.includes("appended")).length;
  const timeout: Outcome = { kind: "lost", error: "timeout" };

  delay(60_000);
  t.same(one.ask("n1", append("a"), 20), timeout);
  one.perform((done) => one.control.kill("n1", done));
  one.perform((done) => one.control.start("n1", done));
  t.equal(appended(), 0);
  one.runMs(60_000);
  t.equal(appended(), 1, "it reaches the restarted node");

  t.same(one.ask("n1", append("b"), 20), timeout);
  delay(null);
  one.runMs(100);
  t.equal(appended(), 2);
  one.runMs(60_000);
  t.equal(one.body("n1", "/file"), "ab");
  t.match(one.world.counters("n1"), { requestsRisked: 2, requestsDelayed: 2 });
});

t.test(
  "both faults are verified and replay exactly, with or without recorded messages",
  async (t) => {
    const schedule = `overlap: true
quiet: { first: 500ms, last: 500ms }
faults:
  - { fault: late-messages, withhold: 30%, every: 2s, for: 1500ms }
  - { fault: late-requests, chance: 30%, every: 3s, for: 2s }
  - { fault: kill, nodes: leader, every: 2s, for: 300ms }`;
    const setup = { seed: 1, duration: "6s", rate: 20 };
    const one = run({ ...setup, schedule });

    for (const name of ["late-messages", "late-requests"]) {
      const own = one.load.records.filter(({ fault, skipped }) => fault === name && !skipped);
      t.match(own[0], { effective: true, healed: true, evidence: /[1-9]\d* (messages|client)/ });
    }
    t.equal(firstDifference(one, run({ ...setup, schedule: one.load.schedule })), null);
    t.equal(firstDifference(one, run({ ...setup, schedule, recordsMessages: true })), null);
  },
);
