import t from "tap";
import { plainDisk } from "../../cluster/interfaces/disks.ts";
import { createFakeCluster, type FakeCluster } from "../testing/fake-cluster.ts";
import { createSharedControl, type SharedControl } from "./shared-control.ts";

const link = { from: "n1", to: "n2" };
const back = { from: "n2", to: "n1" };
const slow = { offsetMs: 0, rate: 0.5 };
const truth = { offsetMs: 0, rate: 1 };

function setUp(): {
  cluster: FakeCluster;
  effects: SharedControl;
  errors: (Error | null)[];
  run(): void;
} {
  const cluster = createFakeCluster();
  const errors: (Error | null)[] = [];
  return {
    cluster,
    effects: createSharedControl(cluster.control),
    errors,
    run: () => cluster.clock.run(10_000),
  };
}

t.test("healing one partition leaves the links that another one holds", async (t) => {
  const { cluster, effects, errors, run } = setUp();
  const [one, other] = [effects.forInstance("one"), effects.forInstance("other")];
  const done = (error: Error | null) => errors.push(error);

  one.cut([link, back], done);
  other.cut([link], done);
  one.join([link, back], done);
  one.join([link, back], done);
  run();
  t.same(cluster.calls, ["cut n1>n2,n2>n1", "cut n1>n2", "join n2>n1", "join n2>n1"]);
  t.notOk(cluster.isWhole());

  other.join([link], done);
  run();
  t.ok(cluster.isWhole());
  t.same(errors, [null, null, null, null, null]);
});

t.test("a node is restarted or resumed when no fault holds it any more", async (t) => {
  const { cluster, effects, errors, run } = setUp();
  const [one, other] = [effects.forInstance("one"), effects.forInstance("other")];
  const done = (error: Error | null) => errors.push(error);

  for (const control of [one, other]) {
    control.kill("n1", done);
    control.pause("n2", done);
  }
  one.start("n1", done);
  one.resume("n2", done);
  run();
  t.notOk(cluster.calls.some((call) => /start|resume/.test(call)));

  other.start("n1", done);
  other.resume("n2", done);
  run();
  t.ok(cluster.isWhole());
  t.equal(errors.length, 8);
});

t.test(
  "calls for one node reach the driver in sequence, and calls for two nodes in parallel",
  async (t) => {
    const { cluster, effects } = setUp();
    const one = effects.forInstance("one");

    one.kill("n1", () => undefined);
    one.start("n1", () => undefined);
    one.kill("n2", () => undefined);
    t.same(cluster.calls, ["kill n1", "kill n2"]);

    cluster.clock.run(10_000);
    t.same(cluster.calls, ["kill n1", "kill n2", "start n1"]);
  },
);

t.test("a clock is held by one instance at a time", async (t) => {
  const { cluster, effects, errors, run } = setUp();
  const done = (error: Error | null) => errors.push(error);

  effects.forInstance("one").setClock("n1", slow, done);
  effects.forInstance("other").setClock("n1", slow, done);
  effects.forInstance("other").setClock("n1", truth, done);
  run();
  t.match(errors, [null, { message: "one already controls the clock of n1" }, null]);
  t.notOk(cluster.isWhole(), "the heal of another instance does not touch it");

  effects.forInstance("one").setClock("n1", truth, done);
  run();
  t.ok(cluster.isWhole());
});

t.test(
  "with two loss rates on one node, the higher applies, separately for requests and replies",
  async (t) => {
    const losses: string[] = [];
    const { cluster } = setUp();
    const control = {
      ...cluster.control,
      loseMessages: (_node: string, loss: object, done: (error: null) => void) => {
        losses.push(JSON.stringify(loss));
        done(null);
      },
    };
    const effects = createSharedControl(control);
    const lose = (id: string, requestsPermille: number, repliesPermille: number) =>
      effects
        .forInstance(id)
        .loseMessages("n1", { requestsPermille, repliesPermille }, () => undefined);

    lose("one", 100, 20);
    lose("other", 50, 70);
    lose("one", 0, 0);
    lose("other", 0, 0);

    t.same(
      losses.map((loss) => Object.values(JSON.parse(loss))),
      [
        [100, 20],
        [100, 70],
        [50, 70],
        [0, 0],
      ],
    );
  },
);

const frames = {
  lossPermille: 0,
  duplicatePermille: 0,
  delayMinMs: 0,
  delayMaxMs: 0,
  isOrdered: false,
  drainMs: 0,
};

t.test("with several shapes on a link, the highest value of each setting applies", async (t) => {
  const { cluster, errors, run } = setUp();
  const done = (error: Error | null) => errors.push(error);
  const shaped: unknown[] = [];
  const { control } = cluster;
  const composed = createSharedControl({
    ...control,
    shapeLinks: (links, shape, done) => {
      shaped.push([...links, shape]);
      control.shapeLinks(links, shape, done);
    },
  });
  const [one, other] = [composed.forInstance("one"), composed.forInstance("other")];
  const lossy = { ...frames, lossPermille: 300, isClogged: false };
  const late = { ...frames, lossPermille: 100, delayMaxMs: 50, isClogged: true };

  one.shapeLinks([link], lossy, done);
  other.shapeLinks([link, back], late, done);
  one.shapeLinks([link], null, done);
  other.shapeLinks([link, back], null, done);
  run();
  t.same(shaped, [
    [link, lossy],
    [link, { ...late, lossPermille: 300 }],
    [back, late],
    [link, late],
    [link, back, null],
  ]);
  t.ok(cluster.isWhole());
  t.same(errors, [null, null, null, null]);
});

t.test("a disk belongs to one instance at a time", async (t) => {
  const { cluster, effects, errors, run } = setUp();
  const done = (error: Error | null) => errors.push(error);
  const slowDisk = { ...plainDisk, slowMs: 10, isFull: false };
  const [one, other] = [effects.forInstance("one"), effects.forInstance("other")];
  one.setDisk("n1", slowDisk, done);
  other.setDisk("n1", slowDisk, done);
  other.setDisk("n1", null, done);
  run();
  t.match(errors, [null, { message: "one already controls the disk of n1" }, null]);
  t.notOk(cluster.isWhole(), "and only that one heals it");

  one.setDisk("n1", null, done);
  other.setDisk("n1", slowDisk, done);
  run();
  t.same(errors.slice(3), [null, null]);
});

t.test("a node that lost its power, or may crash, is started by its last holder", async (t) => {
  const { cluster, effects, errors, run } = setUp();
  const done = (error: Error | null) => errors.push(error);
  const [one, other] = [effects.forInstance("one"), effects.forInstance("other")];
  one.losePower("n1", "none", done);
  other.crashAt("n1", "before-send", done);
  one.start("n1", done);
  run();
  t.notOk(cluster.isWhole());

  other.crashAt("n1", null, done);
  other.start("n1", done);
  run();
  t.ok(cluster.isWhole());
  t.same(errors, [null, null, null, null, null]);
});

t.test("files are damaged only after the kill of their node has finished", async (t) => {
  const calls: string[] = [];
  let finishKill = (_error: null): void => {};
  const control = createSharedControl({
    ...createFakeCluster().control,
    kill: (_node, done) => {
      finishKill = done;
    },
    damageFiles: (node) => calls.push(node),
  }).forInstance("one");
  control.kill("n1", () => {});
  control.damageFiles?.("n1", { action: "flip", pattern: "*", seed: 1 }, () => {});
  t.same(calls, []);
  finishKill(null);
  t.same(calls, ["n1"]);
});

t.test("a node's CPU and memory each belong to one instance at a time", async (t) => {
  const { cluster, effects, errors, run } = setUp();
  const done = (error: Error | null) => errors.push(error);
  const [one, other] = ["one", "other"].map((id) => effects.forInstance(id).settings);
  one?.["throttle-cpu"]?.set("n1", 0.1, done);
  other?.["throttle-cpu"]?.set("n1", 0.2, done);
  other?.["throttle-cpu"]?.set("n1", null, done);
  other?.["limit-memory"]?.set("n1", { permille: 500 }, done);
  one?.["limit-memory"]?.set("n1", { permille: 500 }, done);
  run();
  t.same(cluster.calls, ["limitCpu n1", "limitMemory n1"]);
  t.same(
    errors.flatMap((error) => error?.message ?? []),
    [
      "one already controls the throttle-cpu setting of n1",
      "other already controls the limit-memory setting of n1",
    ],
  );
});

t.test("a repeated request is the same start", async (t) => {
  const succeed = (_: string, done: (error: null) => void) => done(null);
  let count = 0;
  const shared = createSharedControl({ kill: succeed, start: succeed } as never, () => count++);
  const { kill, start } = shared.forInstance("a");
  for (const call of [kill, start, start, kill, start])
    await new Promise((done) => call("n1", done));
  t.equal(count, 2);
});
