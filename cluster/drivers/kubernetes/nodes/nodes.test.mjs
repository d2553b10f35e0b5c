import { setTimeout as sleep } from "node:timers/promises";
import t from "tap";
import { isHopeless } from "../api/pod-status.ts";
import { fakeRun, podOf } from "../testing/fake-namespace.mjs";
import { awaitStart } from "./await-start.ts";
import { reportLives } from "./pod-nodes.ts";
import { Restarts } from "./restarts.ts";
import { volatileData } from "./volatile-data.ts";

const agents = { hold: async () => {}, release: async () => {} };
const logs = { nameOf: () => "n1", lastLines: () => "panic: no config" };
const uidsOf = ({ pods }) => pods.nodes.map((node) => pods.of(node)?.uid);
const isPending = (work) => Promise.race([work.then(() => false), sleep(30, true)]);

function mounting(kinds) {
  const paths = Object.keys(kinds);
  return {
    containers: [{ name: "db", volumeMounts: paths.map((name) => ({ name, mountPath: name })) }],
    volumes: paths.map((name) => ({ name, [kinds[name]]: {} })),
  };
}

function runOf(pod, options) {
  const run = fakeRun(options);
  for (const name of ["db-0", "db-1", "db-2"]) run.put(podOf(name, pod));
  return run;
}

t.test("a node keeps its name when its pod is replaced", async (t) => {
  const run = fakeRun();
  for (const name of ["db-2", "db-0", "db-1"]) run.put(podOf(name));
  t.same(uidsOf(run), ["db-0", "db-1", "db-2"]);

  run.drop("db-0");
  run.drop("db-2");
  run.put(podOf("db-2", { uid: "new" }));
  run.put(podOf("backup", { metadata: { ownerReferences: [{ kind: "Job" }] } }));
  t.same(uidsOf(run), [undefined, "db-1", "new"]);

  run.put(podOf("db-0", { uid: "next" }));
  run.put(podOf("db-x7k2p"));
  run.put(podOf("db-1", { metadata: { deletionTimestamp: "now" } }));
  t.same(uidsOf(run), ["next", "db-x7k2p", "new"]);
});

t.test("the pod that received the leader's labels last is the leader", async (t) => {
  const run = runOf({}, { role: { leaderLabels: { role: "master" } } });
  const metadata = { labels: { app: "db", role: "master" } };
  for (const name of ["db-2", "db-0", "db-2"]) run.put(podOf(name, { metadata }));

  t.same(
    run.pods.nodes.filter((node) => run.pods.hasLeaderLabels(node)),
    ["n1"],
  );
});

t.test("data is volatile unless it is known to be on a claim", async (t) => {
  const pod = podOf("db", {
    spec: mounting({ "/run": "emptyDir", "/var": "emptyDir", "/var/my": "persistentVolumeClaim" }),
  });
  const of = (data) => volatileData(pod, { data, container: null });

  t.same([null, "/var/myx", "/var/my/pg", false].map(of), [
    "the emptyDir at /var",
    "the emptyDir at /var",
    null,
    null,
  ]);
});

t.test("next to a claim for data, only a volume that suggests scratch files is safe", async (t) => {
  for (const [claim, temporary, isVolatile] of [
    ["/data", "/tmp", false],
    ["/var/lib/mysql", "/opt/app/conf", false],
    ["/data", "/pg_wal", true],
    ["/data", "/var/lib/redis", true],
    ["/srv/data", "/srv", true],
    ["/data", "/app/uploads", true],
    ["/data", "/var/spool/queue", true],
    ["/data", "/tmp/kafka-logs", true],
    ["/data", "/tmp/zookeeper", true],
    ["/data", "/var/log/app", false],
    ["/data/wal", "/data", true],
    ["/data-backup", "/tmp", true],
    ["/plugins", "/tmp", true],
  ]) {
    const spec = mounting({ [claim]: "persistentVolumeClaim", [temporary]: "emptyDir" });
    const found = volatileData(podOf("db", { spec }), { data: null, container: null });
    t.equal(found !== null, isVolatile, `${temporary} next to ${claim}`);
  }
});

t.test("a failed pull is final only if the registry refused it", async (t) => {
  const isFinal = (cause) => {
    const waiting = { reason: "ImagePullBackOff", message: `Back-off pulling image: ${cause}` };
    return isHopeless(podOf("db", { container: { state: { waiting } } }));
  };

  t.same(["i/o timeout", "503", "db:9: not found"].map(isFinal), [false, false, true]);
});

t.test("a graceful stop waits for a hook that sleeps", async (t) => {
  const lifecycle = { preStop: { sleep: { seconds: 30 } } };
  const run = runOf({ spec: { containers: [{ name: "db", lifecycle }] } });
  const interrupt = new AbortController();
  run.boot.signal = interrupt.signal;

  t.ok(await isPending(new Restarts(run, agents).stop("n1", { isGraceful: true })));
  interrupt.abort();
});

t.test("a restart deletes the pod only if that is safe, and saves time", async (t) => {
  const container = { restartCount: 1 };
  const metadata = { ownerReferences: [{ kind: "StatefulSet", name: "db" }] };
  const respond = () => ({
    stdout: '{"spec":{"podManagementPolicy":"OrderedReady","replicas":3}}',
  });
  for (const [name, pod, killed, isDeleted] of [
    ["the first restart", {}, ["n1"], false],
    ["a later restart", { container }, ["n1", "n2"], true],
    ["an emptyDir", { container, spec: mounting({ "/data": "emptyDir" }) }, ["n1"], false],
    [
      "no controller",
      { container, metadata: { ownerReferences: [{ kind: "Namespace" }] } },
      ["n1"],
      false,
    ],
    ["an ordered set", { container, metadata }, ["n1"], true],
    ["an ordered set with another pod down", { container, metadata }, ["n1", "n2"], false],
  ]) {
    const run = runOf(pod, { respond });
    const restarts = new Restarts(run, agents);
    for (const node of killed) await restarts.stop(node, { isGraceful: false });
    const starting = restarts.start("n1");

    t.ok(await isPending(starting), "the held container still counts as running");
    t.equal(run.calls.includes("delete --raw=/api/v1/namespaces/ns/pods/db-0"), isDeleted, name);
    run.drop("db-0");
    run.put(podOf("db-0", { uid: "new" }));
    await starting;
  }
});

t.test("an unplanned exit is reported once, and a heal waits for its back-off", async (t) => {
  const run = runOf();
  const [restarts, seen] = [new Restarts(run, agents), []];
  reportLives(
    run,
    { restarts, logs },
    { onExit: (exit) => seen.push(exit), onStart: (node) => seen.push(node) },
  );
  await restarts.stop("n1", { isGraceful: false });
  for (const name of ["db-0", "db-1", "db-1"]) {
    const terminated = { exitCode: 137, containerID: `containerd://${name}` };
    run.put(podOf(name, { container: { state: { terminated } } }));
  }
  const healing = restarts.outwaitBackOffs();

  t.ok(await isPending(healing));
  run.put(podOf("db-1", { container: { containerID: "containerd://next" } }));
  await healing;
  t.match(seen, [{ node: "n2", signal: "SIGKILL", pod: { hasFailedProbe: false } }, "n2"]);
  t.equal(seen.length, 2);
});

t.test("a refused eviction is a result, and a failed one is an error", async (t) => {
  const evict = (stderr) =>
    new Restarts(runOf({}, { respond: () => ({ code: 1, stderr }) }), null).remove("n1", "evict");
  const refusal = "Cannot evict pod as it would violate the pod's disruption budget";

  t.equal(await evict(`Error from server (TooManyRequests): ${refusal}.`), refusal);
  await t.rejects(evict("connection refused"), { code: "E_KUBERNETES" });
});

t.test("a pod that does not start is named with the cluster's reason", async (t) => {
  const waiting = (reason, message) => ({ state: { waiting: { reason, message } } });
  const conditions = [{ type: "PodScheduled", status: "False", message: "2 Insufficient cpu" }];
  const crashes = { restartCount: 5, lastState: { terminated: { exitCode: 2, reason: "Error" } } };
  for (const [pod, message] of [
    [
      { spec: { nodeName: undefined }, status: { conditions } },
      /db-0 is pending: 2 Insufficient cpu/,
    ],
    [
      { container: waiting("ImagePullBackOff", "not found") },
      /db-0 cannot pull its image.*not found/,
    ],
    [
      { container: { ...waiting("CrashLoopBackOff"), ...crashes } },
      /db-0 keeps crashing.*code 2.*panic: no config/s,
    ],
    [
      { metadata: { labels: {} } },
      /system.yaml:4:3: expected 3 pods with the labels app=db, got 0/,
    ],
    [{ spec: { hostPID: true } }, /db-0 has hostNetwork or hostPID/],
  ])
    await t.rejects(awaitStart(runOf(pod), logs, "running"), { message });
  t.equal(
    runOf({ spec: { hostNetwork: true } }).pods.of("n1"),
    null,
    "no agent learns of such a pod",
  );
});

t.test("only a graceful stop runs the preStop hook", async (t) => {
  const ports = [{ name: "admin", containerPort: 81 }];
  for (const [preStop, isGraceful, calls] of [
    [{ exec: { command: ["flush"] } }, false, []],
    [{ exec: { command: ["flush"] } }, true, ["exec db-0"]],
    [
      { httpGet: { port: "admin", path: "/../flush" } },
      true,
      ["get --raw=/api/v1/namespaces/ns/pods/http:db-0:81/proxy/flush"],
    ],
  ]) {
    const run = runOf({ spec: { containers: [{ name: "db", ports, lifecycle: { preStop } }] } });
    await new Restarts(run, agents).stop("n1", { isGraceful });
    t.same(run.calls, calls);
  }
});

t.test("the load waits for a Job, also for one without a pod", async (t) => {
  const run = runOf();
  const metadata = { uid: "j", name: "migrate" };
  run.put({ metadata, status: {} }, "jobs");
  await t.rejects(awaitStart(run, logs, "ready"), /the Job migrate has not finished/);

  run.put({ metadata, status: { conditions: [{ type: "Complete", status: "True" }] } }, "jobs");
  await t.resolves(awaitStart(run, logs, "ready"));
});

t.test("the load waits for no pod of a CronJob, even one that cannot start", async (t) => {
  const withJobOf = (kind) => {
    const run = runOf();
    const job = { uid: "j", name: "backup-1", ownerReferences: [{ kind, name: "backup" }] };
    const metadata = { ownerReferences: [{ kind: "Job", name: job.name }] };
    const container = { state: { waiting: { reason: "ImagePullBackOff" } } };
    run.put({ metadata: job, status: {} }, "jobs");
    run.put(podOf("backup-1-a", { metadata, container }));
    return run;
  };

  await t.resolves(awaitStart(withJobOf("CronJob"), logs, "ready"));
  await t.rejects(awaitStart(withJobOf("Namespace"), logs, "ready"), /backup-1-a cannot pull/);
});

t.test("clients do not use the address of a pod that has stopped", async (t) => {
  const run = runOf();
  run.put(podOf("db-0", { status: { phase: "Failed" }, container: { state: { terminated: {} } } }));

  t.equal(run.pods.of("n1").ip, null);
});

t.test("an interrupted wait for the kubelet is not a successful start", async (t) => {
  const run = runOf();
  const restarts = new Restarts(run, agents);
  await restarts.stop("n1", { isGraceful: false });
  run.boot.signal = AbortSignal.abort();

  await t.rejects(restarts.start("n1"), { code: "E_KUBERNETES" });
});

t.test("a crash loop keeps its pod if a new one could cure it", async (t) => {
  const container = { restartCount: 2, state: { waiting: { reason: "CrashLoopBackOff" } } };
  for (const [spec, deletions] of [
    [{}, 1],
    [mounting({ "/run": "emptyDir" }), 0],
    [{ initContainers: [{}] }, 0],
  ]) {
    const run = runOf({ spec, container });
    run.boot.signal = AbortSignal.abort();
    await t.rejects(new Restarts(run, agents).start("n1"));

    t.equal(run.calls.length, deletions);
  }
});

t.test("a replacement notes the volumes that only a guess took for scratch space", async (t) => {
  for (const [data, emptied] of [
    [null, [["n1", ["/tmp"]]]],
    ["/data", []],
  ]) {
    const run = fakeRun({ role: { data }, respond: () => run.drop("db-0") });
    run.put(
      podOf("db-0", { spec: mounting({ "/data": "persistentVolumeClaim", "/tmp": "emptyDir" }) }),
    );
    const restarts = new Restarts(run, null);
    await restarts.remove("n1", "delete");

    t.same([...restarts.emptied], emptied);
  }
});
