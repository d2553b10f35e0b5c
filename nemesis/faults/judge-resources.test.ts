import t from "tap";
import { createRng } from "../../cluster/interfaces/utilities/rng.ts";
import { healthyView } from "../testing/healthy-view.ts";
import { fault as limitMemory } from "./limit-memory.ts";
import { fault as throttleCpu } from "./throttle-cpu.ts";

const plain = {
  isRunning: true,
  cpus: null,
  throttledPeriods: 7,
  usedBytes: 100,
  limitBytes: 1000,
  limitHits: 0,
  oomKills: 0,
};
const instance = { targets: ["n1"], detail: { cpus: 0.1 }, effect: {} };

t.test("a CPU limit counts only if the kernel throttled the node because of it", async (t) => {
  const judge = (before: object, during: object) => {
    const looks = {
      before: { n1: { ...plain, ...before } },
      during: { n1: { ...plain, ...during } },
    };
    return throttleCpu.judge(instance, { ...looks, after: {} }).effective;
  };
  t.equal(judge({}, { cpus: 0.1, throttledPeriods: 8 }), true);
  t.equal(judge({}, { cpus: 0.1, throttledPeriods: 2 }), true, "a restart resets the counter");
  t.equal(judge({}, { cpus: 0.1 }), null);
  t.equal(judge({ cpus: 0.1 }, { cpus: 0.1, throttledPeriods: 8 }), null, "its own limit");
  t.equal(judge({ cpus: 0.5 }, { cpus: 0.5, throttledPeriods: 8 }), false);
});

t.test("a memory limit counts only if the node came near it", async (t) => {
  const judge = (during: object) => {
    const looks = {
      before: { states: { n1: plain } },
      during: { states: { n1: { ...plain, ...during } } },
    };
    return limitMemory.judge(instance, { ...looks, after: {} }).effective;
  };
  t.equal(judge({ limitBytes: 500 }), null);
  t.equal(judge({ limitBytes: 500, limitHits: 1 }), true);
  t.equal(judge({ limitBytes: 500, oomKills: 1 }), true);
  t.equal(judge({ limitBytes: 500, cachedBytes: 390 }), true, "cache pressure on cgroup v2");
  t.equal(judge({ limitBytes: 500, cachedBytes: 100 }), null);
  t.equal(judge({ limitBytes: 80, usedBytes: 60 }), true);
  t.equal(judge({ limitBytes: 0, isRunning: false }), true);
  t.equal(judge({ limitHits: 1 }), false);
});

t.test("only a node with a new process was restarted under a memory limit", async (t) => {
  const [first, second] = [{ startedAt: "first" }, { startedAt: "second" }];
  const before = { states: { n1: first, n2: first } };
  const after = { states: { n1: first, n2: second, n3: second } };
  t.same(limitMemory.restarted?.(["n1", "n2", "n3"], { before, during: {}, after }), ["n2"]);
});

t.test("a memory limit is a size or a share", async (t) => {
  const detailOf = (to: string | number) => limitMemory.resolve(healthyView, { to }, createRng(1));
  t.has(detailOf("64MiB"), { detail: { bytes: 2 ** 26 } });
  t.has(detailOf(300), { detail: { permille: 300 } });
});
