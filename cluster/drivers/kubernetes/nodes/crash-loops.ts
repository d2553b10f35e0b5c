import type { NodeName } from "../../../interfaces/node-env.ts";
import { scaled } from "../../../interfaces/utilities/timeout-scale.ts";
import type { ContainerStatus, Pod } from "../api/objects.ts";
import { isLeaving, isReady, ownerOf, restartingExits } from "../api/pod-status.ts";
import { withoutGate } from "../links/proxy-gate.ts";
import type { Run } from "../run.ts";

/** A node, or a pod without a role, with its main container or the init container that holds it up. A sidecar may crash because that one is down. */
type Member = { readonly name: string; readonly status: ContainerStatus | null | undefined };

/** The times at which the containers started and crashed, by their ids. */
type Attempts = Record<"started" | "crashed", Map<string | undefined, number>>;

const crashesMin = 2;

/**
 * Finds the nodes that keep crashing for all of `timeouts.restart`, although nothing around them changes. After an earlier crash,
 * only the kubelet's back-off may keep a node from being ready in time, as when it has waited for a lease.
 */
export class CrashLoops {
  readonly #run: Run;
  readonly #limitNs: number;
  readonly #seen = new Set<string | undefined>();
  readonly #onceReady = new Set<string | undefined>();
  /** Each member's containers since the last change. An earlier one may crash because of a fault that is now healed. */
  readonly #attempts = new Map<string, Attempts>();
  readonly #unready = new Set<string>();
  /** A crashing pod may be ready for a moment at each start, so only its first return counts. */
  readonly #returned = new Set<string>();

  constructor(run: Run) {
    this.#run = run;
    this.#limitNs = (run.boot.timeouts?.restartMs ?? scaled(60_000)) * 1e6;
    run.view.on("pods", (pod) => this.#see(pod));
    for (const pod of run.view.all("pods")) this.#see(pod);
  }

  has(node: NodeName): boolean {
    const all = this.#run.view.all("pods");
    return this.#keepsCrashing(node) && !all.some((pod) => this.#isAwaited(pod));
  }

  /** Gives all nodes new attempts, because a fault has ended. */
  reset(): void {
    this.#attempts.clear();
    this.#returned.clear();
  }

  #keepsCrashing(name: string): boolean {
    const own = this.#attempts.get(name);
    if (own === undefined || own.crashed.size < crashesMin) return false;
    return Math.max(...own.crashed.values()) - Math.min(...own.started.values()) >= this.#limitNs;
  }

  /** Whether the pod has yet to start, so that those that need it may crash. One that has had its limit may be waiting for them. */
  #isAwaited(pod: Pod): boolean {
    const { name, status } = this.#memberOf(pod) ?? {};
    if (name === undefined || this.#keepsCrashing(name)) return false;
    if (!status?.state?.running) return true;
    const startedNs = this.#attempts.get(name)?.started.get(status.containerID) ?? -Infinity;
    return !this.#onceReady.has(status.containerID) && this.#run.now() - startedNs < this.#limitNs;
  }

  #memberOf(pod: Pod): Member | null {
    const { pods } = this.#run;
    const node = pods.nodes.find((one) => pods.podOf(one) === pod);
    if (node === undefined && (isLeaving(pod) || ownerOf(pod)?.kind === "Job")) return null;
    const main = node === undefined ? pod.status.containerStatuses?.[0] : pods.statusOf(node);
    const all = [...withoutGate(pod.status.initContainerStatuses), main];
    return { name: node ?? pod.metadata.uid, status: all.findLast((one) => one?.containerID) };
  }

  #see(pod: Pod): void {
    const { name, status } = this.#memberOf(pod) ?? {};
    if (name === undefined) return;
    const id = status?.containerID;
    const own = this.#attempts.get(name) ?? { started: new Map(), crashed: new Map() };
    if (id && !this.#seen.has(id)) own.started.set(id, this.#run.now());
    this.#seen.add(id);
    for (const { exit } of restartingExits(pod))
      if (own.started.has(exit.containerID) && !own.crashed.has(exit.containerID))
        own.crashed.set(exit.containerID, this.#run.now());
    if (isReady(pod)) this.#onceReady.add(id);
    else this.#unready.add(name);
    if (isReady(pod) && this.#unready.delete(name) && !this.#returned.has(name)) {
      this.#returned.add(name);
      // The others may have crashed because they need this member.
      this.#attempts.clear();
    }
    this.#attempts.set(name, own);
  }
}
