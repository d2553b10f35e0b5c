import { EventEmitter } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { NodePods } from "../nodes/node-pods.ts";

/** A ready pod of a Deployment. `container` replaces fields of its container's status. */
export function podOf(name, { uid = name, ip, metadata, spec, status, container } = {}) {
  const ownerReferences = [{ kind: "ReplicaSet", name: "db" }];
  const running = { containerID: `containerd://${uid}`, restartCount: 0, state: { running: {} } };
  return {
    metadata: { name, uid, labels: { app: "db" }, ownerReferences, ...metadata },
    spec: { nodeName: "machine", containers: [{ name: "db" }], ...spec },
    status: {
      phase: "Running",
      podIP: ip ?? "10.0.0.9",
      conditions: [{ type: "Ready", status: container?.state ? "False" : "True" }],
      containerStatuses: [{ name: "db", ...running, ...container }],
      ...status,
    },
  };
}

/** A `Run` whose objects the test changes with `put` and `drop`. `respond` stands for kubectl. */
export function fakeRun({ role, respond = () => ({}) } = {}) {
  const changes = new EventEmitter();
  const stores = { pods: new Map(), services: new Map(), events: new Map() };
  const view = {
    all: (kind) => [...(stores[kind]?.values() ?? [])],
    on: (kind, listener) => changes.on(kind, listener),
    async until(isMet) {
      await sleep(1);
      return isMet();
    },
  };
  const nodes = ["n1", "n2", "n3"];
  const unset = { container: null, data: null, leaderLabels: null };
  const roles = [{ place: "system.yaml:4:3", nodes, pods: { app: "db" }, ...unset, ...role }];
  const calls = [];
  async function attempt(args) {
    calls.push(args.slice(0, 2).join(" "));
    return { code: 0, stdout: "", stderr: "", ...respond(args) };
  }
  const { signal } = new AbortController();
  return {
    boot: { signal, needs: new Set(), timeouts: { startMs: 20, restartMs: 0 }, onProgress() {} },
    plan: { roles },
    kubectl: { namespace: "ns", attempt },
    view,
    pods: new NodePods(roles, view),
    now: () => 0,
    onLost(error) {
      throw error;
    },
    calls,
    put(item, kind = "pods") {
      stores[kind] ??= new Map();
      stores[kind].set(item.metadata.uid, item);
      changes.emit(kind, item, false);
    },
    drop(uid) {
      const pod = stores.pods.get(uid);
      stores.pods.delete(uid);
      changes.emit("pods", pod, true);
    },
  };
}
