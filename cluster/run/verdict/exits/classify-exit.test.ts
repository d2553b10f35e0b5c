// Each case ends a node in the same way on each driver, and classifies what that driver reports.
// The process driver runs a real shell. Docker and Kubernetes run against fakes of their APIs.

import { join } from "node:path";
import t from "tap";
import { createNodeContainer } from "../../../drivers/docker/pod/node-container.ts";
import { reportLives } from "../../../drivers/kubernetes/nodes/pod-nodes.ts";
import { createNodeProcess } from "../../../drivers/process/node-process.ts";
import type { Exit } from "../../../interfaces/exits.ts";
import { classifyExit, type ExitCause } from "./classify-exit.ts";

type Case = {
  /** As a shell reports it: 128 plus the number of a signal. Default: 1. */
  readonly status?: number;
  readonly log?: string;
  readonly isOutOfMemory?: boolean;
  readonly isRestarted?: boolean;
  readonly hasFailedProbe?: boolean;
  readonly hasLostApi?: boolean;
  readonly engineError?: object;
  readonly fault?: object;
  /** The expected blame on each driver that can have this exit. */
  readonly blames: Partial<Record<"process" | "docker" | "kubernetes" | "sim", string>>;
};

const local = (blame: string) => ({ process: blame, docker: blame });
const everywhere = (blame: string) => ({ ...local(blame), kubernetes: blame });
const host = { ...local("host"), kubernetes: "nobody" };
const panic = { status: 2, log: "panic: nil map" };
const dbDown = { fault: "kill", effect: { down: ["db"], excused: [] }, injectedAt: 0 };
const cut = [{ from: "api", to: "db" }];
const cutOff = { fault: "partition", effect: { cut, excused: [] }, injectedAt: 0 };
const powerLoss = { fault: "power-loss", effect: { down: ["api"] }, injectedAt: 0 };

/** The compiler requires a case for every cause. */
const cases: Record<ExitCause, readonly [Case, ...Case[]]> = {
  "lost-runtime": [{ engineError: { code: "ECONNRESET" }, blames: { docker: "host" } }],
  "lost-node": [{ engineError: { statusCode: 404 }, blames: { docker: "host" } }],
  "failed-probe": [{ status: 137, hasFailedProbe: true, blames: { kubernetes: "nobody" } }],
  "out-of-memory": [{ isOutOfMemory: true, blames: { docker: "host", kubernetes: "nobody" } }],
  killed: [
    { status: 137, blames: host },
    { status: 143, isRestarted: true, blames: host },
  ],
  "never-ran": [
    { status: 127, blames: host },
    { log: "Error: Cannot find module 'pg'", blames: host },
  ],
  "host-resource": [{ log: "Error: listen EADDRINUSE", blames: host }],
  "host-disk": [
    { log: "fatal: ENOSPC", blames: host },
    { status: 2, log: "panic: EIO", fault: dbDown, blames: host },
  ],
  "restart-policy": [
    { ...panic, isRestarted: true, blames: { docker: "nobody", kubernetes: "nobody" } },
  ],
  "deliberate-in-pod": [
    { log: "fatal: lost the lease", blames: { kubernetes: "nobody" } },
    { ...panic, hasLostApi: true, blames: { kubernetes: "nobody" } },
  ],
  "missing-dependency": [{ ...panic, fault: dbDown, blames: everywhere("nobody") }],
  "unexplained-start": [
    { log: "fatal: the log has a hole", fault: cutOff, blames: local("nobody") },
  ],
  crash: [
    { ...panic, blames: everywhere("system") },
    { status: 0, blames: local("system") },
    { log: "Error: no handler for SIGTERM", blames: local("system") },
    { log: "fatal: EIO", fault: powerLoss, blames: local("system") },
    { log: "fatal: ENOSPC", blames: { sim: "system" } },
  ],
};

type OnExit = (exit: Exit) => void;
const node = "api";
const quiet = { onStart() {}, onChange() {}, watchOutput: null };

function inProcess({ status = 1, log = "" }: Case, onExit: OnExit, folder: string): void {
  const script = 'echo "$1"; [ "$2" -gt 128 ] && kill -$(($2 - 128)) $$; exit "$2"';
  const words = ["/bin/sh", "-c", script, "sh", log, String(status)];
  const program = { words, env: {}, workingFolder: folder };
  const launch = { node, originNs: 0, folder };
  void createNodeProcess({ ...quiet, launch, program, onExit }).start();
}

function inDocker(given: Case, onExit: OnExit): void {
  const { status = 1, log = "", isRestarted = false, engineError } = given;
  const container = {
    start: async () => {},
    wait: async () =>
      engineError
        ? Promise.reject(Object.assign(new Error("no"), engineError))
        : { StatusCode: status },
    logs: async () => Buffer.concat([Buffer.of(1, 0, 0, 0, 0, 0, 255, 255), Buffer.from(log)]),
    inspect: async () => ({ Name: node, State: { OOMKilled: given.isOutOfMemory, Pid: 0 } }),
  };
  const pod = { node, container, originNs: 0 } as never;
  const running = createNodeContainer(pod, { ...quiet, isRestarted, onExit });
  void running.start().then(running.leave);
}

function inKubernetes(given: Case, onExit: OnExit): void {
  const { status: exitCode = 1, log = "", isRestarted } = given;
  const [pod, state] = [{}, {}];
  const terminated = { exitCode, containerID: "id", reason: given.isOutOfMemory && "OOMKilled" };
  const on = (_: string, onChange: (pod: object) => void): void => {
    Object.assign(state, { terminated });
    onChange(pod);
  };
  const pods = { nodes: [node], podOf: () => pod, statusOf: () => ({ state }) };
  const restarts = {
    wasStopped: () => false,
    hasLostApi: () => given.hasLostApi,
    probeKills: new Set(given.hasFailedProbe ? ["id"] : []),
  };
  const run = { pods, view: { on }, boot: {}, plan: { isRestarted }, now: () => 1 };
  reportLives(run as never, { restarts, logs: { lastLines: () => log } } as never, {
    ...quiet,
    onExit,
  });
}

/** A simulated node has no host, so its exit consists only of a reason. */
function inSimulator({ log = "" }: Case, onExit: OnExit): void {
  onExit({ node, reason: log, atNs: 1, isFatal: true });
}

const drivers = {
  process: inProcess,
  docker: inDocker,
  kubernetes: inKubernetes,
  sim: inSimulator,
};
const topology = { groups: [], roles: { api: [node], db: ["db"] } };

for (const [cause, examples] of Object.entries(cases)) {
  t.test(cause, async (t) => {
    const folder = t.testdir(Object.fromEntries(examples.map((_, at) => [at, {}])));
    for (const [at, example] of examples.entries()) {
      const records = [example.fault ?? []].flat() as never;
      const starts = example.fault === cutOff ? [{ node, atNs: 0 }] : [];
      const run = { topology, recoveryMs: 0, records, starts };
      for (const [name, blame] of Object.entries(example.blames)) {
        const end = drivers[name as keyof typeof drivers];
        const exit = await new Promise<Exit>((done) => end(example, done, join(folder, `${at}`)));

        t.has(classifyExit(exit, run), { cause, blame }, `case ${at + 1} on ${name}`);
      }
    }
  });
}

t.test("an exit while the disk of its output is full is the host's", async (t) => {
  const exit = { node, reason: "exited with code 1", atNs: 1, isFatal: true, isDiskFull: true };
  const run = { topology, recoveryMs: 0, records: [] };
  t.has(classifyExit(exit, run), { cause: "host-disk", blame: "host" });
});
