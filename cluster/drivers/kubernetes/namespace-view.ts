import { EventEmitter, once, setMaxListeners } from "node:events";
import type { KubernetesObject } from "../../interfaces/kubernetes.ts";
import type { Kubectl } from "./api/kubectl.ts";
import type { ClusterEvent, EndpointSlice, Job, Pod, Service, Stored } from "./api/objects.ts";
import { watch } from "./api/watch.ts";

type Items = {
  pods: Pod;
  jobs: Job;
  services: Service;
  endpointslices: EndpointSlice;
  events: ClusterEvent;
  secrets: Stored & KubernetesObject;
};

/** The objects in the namespace of a run, as the API server last reported them. */
export type NamespaceView = {
  all<Kind extends keyof Items>(kind: Kind): Items[Kind][];
  /** Listeners run in the order in which they were added. */
  on<Kind extends keyof Items>(
    kind: Kind,
    listener: (item: Items[Kind], isDeleted: boolean) => void,
  ): void;
  /** Whether the condition held in time. Rejects once the view or `signal` is closed. */
  until(isMet: () => boolean, withinMs: number, signal?: AbortSignal): Promise<boolean>;
  /** Aborted by `close`. */
  readonly closed: AbortSignal;
  close(reason?: Error): void;
};

const groups: Readonly<Record<keyof Items, string>> = {
  pods: "/api/v1",
  jobs: "/apis/batch/v1",
  services: "/api/v1",
  endpointslices: "/apis/discovery.k8s.io/v1",
  events: "/api/v1",
  secrets: "/api/v1",
};

export function viewNamespace(kubectl: Kubectl, onLost: (error: Error) => void): NamespaceView {
  const over = new AbortController();
  const { signal } = over;
  const changes = new EventEmitter();
  setMaxListeners(0, signal, changes);
  const stores = new Map<string, Map<string, Stored>>();
  for (const [kind, group] of Object.entries(groups)) {
    const all = new Map<string, Stored>();
    stores.set(kind, all);
    const onChange = (item: Stored, isDeleted: boolean): void => {
      changes.emit(kind, item, isDeleted);
      changes.emit("any");
    };
    const path = `${group}/namespaces/${kubectl.namespace}/${kind}`;
    watch(kubectl, path, { signal, all, onChange }).catch(onLost);
  }
  signal.addEventListener("abort", () => changes.emit("any"));
  return {
    all: (kind) => [...(stores.get(kind)?.values() ?? [])] as Items[typeof kind][],
    on: (kind, listener) => changes.on(kind, listener),
    async until(isMet, withinMs, stopped) {
      const wake = (): boolean => changes.emit("any");
      let isLate = false;
      const timer = setTimeout(() => {
        isLate = true;
        wake();
      }, withinMs);
      try {
        while (!isMet() && !isLate) {
          signal.throwIfAborted();
          await once(changes, "any", { signal: stopped }).catch(() => stopped?.throwIfAborted());
        }
        return isMet();
      } finally {
        clearTimeout(timer);
      }
    },
    closed: signal,
    close: (reason) => over.abort(reason),
  };
}
