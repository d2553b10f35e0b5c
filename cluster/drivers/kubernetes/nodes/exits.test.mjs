import t from "tap";
import { isExcused } from "../../../interfaces/pods.ts";
import { classifyExit } from "../../../run/verdict/exits/classify-exit.ts";
import { fakeRun, podOf } from "../testing/fake-namespace.mjs";
import { announceRestarts } from "./announce-restarts.ts";
import { podControl } from "./pod-control.ts";
import { reportLives } from "./pod-nodes.ts";
import { Restarts } from "./restarts.ts";

function watched(log = "", isRestarted = false) {
  const run = { ...fakeRun(), plan: { isRestarted, mayUseApi: true } };
  const put = (container) => run.put(podOf("db-0", { container }));
  put();
  const [restarts, exits] = [new Restarts(run, null), []];
  const logs = { lastLines: () => log };
  reportLives(run, { restarts, logs }, { onExit: (exit) => exits.push(exit), onStart() {} });
  const { pods } = podControl({}, run, restarts, { setCut() {} });
  const event = {
    metadata: { uid: "event" },
    involvedObject: { uid: "db-0" },
    reason: "Killing",
    lastTimestamp: "2026-01-01T00:00:01Z",
  };
  return {
    put,
    cutApi: () => pods.api.setCut("n1", true),
    isDelayed: () => pods.describe("n1").isDelayed,
    failProbe: (name) =>
      run.put(
        { ...event, message: `Container ${name} failed liveness probe, will be restarted` },
        "events",
      ),
    exit(exitCode) {
      put({ state: { terminated: { exitCode, containerID: "containerd://db-0" } } });
      return classifyExit(exits[0]);
    },
  };
}

t.test("a panic is a finding, but an error code is not", async (t) => {
  t.equal(watched("", true).exit(139).blame, "nobody", "with `restart`");
  const { cutApi, exit } = watched("panic: lost the lease");
  cutApi();
  t.equal(exit(2).blame, "nobody", "without the API server");
  for (const [code, log] of [[139], [134], [2, "panic: nil map"], [101, "panicked at a.rs:1"]])
    t.equal(watched(log).exit(code).blame, "system", `${code}`);
  for (const [code, log] of [[0], [137], [1, "fatal: lost the lease"], [2, "no such host"]])
    t.match(
      watched(log).exit(code),
      { blame: "nobody", pod: { hasFailedProbe: false } },
      `${code}`,
    );
});

t.test("a failed probe delays its node from the event until the next container", async (t) => {
  const { put, isDelayed, failProbe, exit } = watched();

  failProbe("sidecar");
  t.notOk(isDelayed());
  failProbe("db");
  t.ok(isDelayed());
  t.match(exit(134), { cause: "failed-probe" });
  t.ok(isDelayed());
  put({ containerID: "next", state: { running: { startedAt: "2026-01-01T00:00:02Z" } } });
  failProbe("db");
  t.notOk(isDelayed(), "a late event is not about the next container");
});

function crash(run, ...ids) {
  for (const containerID of ids) {
    const lastState = { terminated: { exitCode: 137, reason: "OOMKilled", containerID } };
    run.put(podOf("db-0", { container: { containerID, state: { waiting: {} }, lastState } }));
  }
}

t.test("a back-off is excused until a node crashes twice without a cause", async (t) => {
  const run = fakeRun();
  const restarts = new Restarts(run, null);
  const control = podControl({ cut() {}, join() {} }, run, restarts);
  const links = [{ from: "n1", to: "n2" }];
  const isExcusedAfter = (...ids) => {
    crash(run, ...ids);
    return isExcused(control.pods.describe("n1"));
  };
  const restartPeer = () => {
    run.put(podOf("db-1", { container: { state: { running: {} } } }));
    run.put(podOf("db-1"));
  };

  control.cut(links);
  t.ok(isExcusedAfter("a", "b", "c"), "during a fault");
  control.join(links);
  t.ok(isExcusedAfter("c", "d", "d"), "only one container started after the heal");
  control.join(links);
  t.notOk(isExcusedAfter("e"));
  restartPeer();
  t.ok(isExcusedAfter("e", "f"), "it may have needed its peer");
  restartPeer();
  t.notOk(isExcusedAfter("g"), "a peer that flaps is no excuse");
  run.boot.signal = AbortSignal.abort();
  await t.resolves(restarts.start("n1"), "a heal does not wait for the kubelet");
});

t.test("each restart is announced once, with its reason", async (t) => {
  const [run, lines] = [fakeRun(), []];
  announceRestarts(run, (line) => lines.push(line));
  crash(run, "a", "a", "b");

  t.same(
    lines,
    Array(2).fill("the pod db-0 restarts: its container db exited with code 137 (OOMKilled)"),
  );
});

t.test("a node may crash while a pod that it could need has yet to start", async (t) => {
  for (const labels of [{ app: "db" }, { app: "no-role" }]) {
    const { run, loopsAt } = timed();
    const putPeer = (container) => run.put(podOf("db-1", { metadata: { labels }, container }));
    const loopsAfter = (...ids) => ids.map((id) => loopsAt(run.now() / 1e9 + 60, id)).at(-1);

    crash(run, "a");
    putPeer({ containerID: "old", state: { waiting: {} } });
    t.notOk(loopsAfter("b", "c"), "the peer is in its back-off");
    putPeer({ state: { running: {} } });
    t.notOk(loopsAt(150, "d"), "the peer is recovering");
    run.put(podOf("db-0", { container: { containerID: "e", state: { running: {} } } }));
    putPeer();
    t.notOk(loopsAfter("e", "f"), "only one container started after the peer");
    putPeer({ state: { running: {} } });
    t.ok(loopsAfter("g"), "a peer that has started may be unready because of the loop");
    for (const containerID of ["x", "y"]) {
      putPeer({ containerID, state: { terminated: { exitCode: 1, containerID } } });
      t.equal(loopsAfter("h"), containerID === "y", "two loops do not excuse each other");
    }
  }
});

t.test("a sidecar may crash while the kubelet delays the node's container", async (t) => {
  const run = fakeRun();
  const restarts = new Restarts(run, null);
  for (const containerID of ["a", "b"]) {
    const pod = podOf("db-0", { container: { state: { waiting: {} } } });
    const state = { terminated: { exitCode: 1, containerID } };
    pod.status.containerStatuses.push({ name: "exporter", containerID, state });
    run.put(pod);
  }

  t.notOk(restarts.isCrashLooping("n1"));
});

/** A run with a restart limit of 60 s. */
function timed() {
  const run = fakeRun();
  run.boot.timeouts.restartMs = 60_000;
  const restarts = new Restarts(run, null);
  const loopsAt = (seconds, ...ids) => {
    run.now = () => seconds * 1e9;
    crash(run, ...ids);
    return restarts.isCrashLooping("n1");
  };
  return { run, loopsAt };
}

t.test("a node that waits for a lease may crash until its limit has passed", async (t) => {
  const { loopsAt } = timed();

  t.same([loopsAt(0, "a"), loopsAt(10, "b"), loopsAt(30, "c")], [false, false, false]);
  t.notOk(loopsAt(65, "c"), "the kubelet has yet to give it another attempt");
  t.ok(loopsAt(70, "d"));
});

t.test("a dependant that waits excuses a crash loop only for its own limit", async (t) => {
  const running = { state: { running: {} } };
  const inInit = {
    container: { containerID: undefined, state: { waiting: {} } },
    status: { initContainerStatuses: [{ name: "wait", containerID: "init", ...running }] },
  };
  for (const dependant of [{ container: running }, inInit]) {
    const { run, loopsAt } = timed();
    loopsAt(0, "a");
    loopsAt(20, "b");
    run.put(podOf("db-1", dependant));

    t.same([loopsAt(70, "c"), loopsAt(80)], [false, true]);
  }
});

t.test("stalls are unseen if a pod has neither an agent nor a CPU request", async (t) => {
  const reasonOf = (agents, cpu) => {
    const run = fakeRun();
    run.put(
      podOf("db-0", { spec: { containers: [{ name: "db", resources: { requests: { cpu } } }] } }),
    );
    return podControl({}, run, new Restarts(run, agents)).pods.unseenStalls;
  };

  t.match(reasonOf(null), /starved n1 of CPU/);
  t.same([reasonOf({}), reasonOf(null, "100m")], [undefined, undefined]);
});
