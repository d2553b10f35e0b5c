import type { NodeName } from "../../../interfaces/node-env.ts";
import type { ContainerStatus, Pod } from "../api/objects.ts";
import { isLeaving, isReady, ownerOf, restartingExits } from "../api/pod-status.ts";
import type { Run } from "../run.ts";

type ContainerIds = Set<string | undefined>;
/** A node, or a pod without a role, with its main container. A sidecar may crash because that one is down. */
type Member = { readonly name: string; readonly status: ContainerStatus | null | undefined };

const crashesMin = 2;

/** Finds the nodes that keep crashing although nothing around them changes. Their back-off is their own doing. */
export class CrashLoops {
  readonly #run: Run;
  readonly #seen: ContainerIds = new Set();
  readonly #onceReady: ContainerIds = new Set();
  /** Each member's containers since the last change. An earlier one may crash because of a fault that is now healed. */
  readonly #attempts = new Map<string, { started: ContainerIds; crashed: ContainerIds }>();
  readonly #unready = new Set<string>();
  /** A crashing pod may be ready for a moment at each start, so only its first return counts. */
  readonly #returned = new Set<string>();

  constructor(run: Run) {
    this.#run = run;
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
    return (this.#attempts.get(name)?.crashed.size ?? 0) >= crashesMin;
  }

  /** Whether the pod has yet to start, so that those that need it may crash. */
  #isAwaited(pod: Pod): boolean {
    const { name, status } = this.#memberOf(pod) ?? {};
    if (name === undefined || this.#keepsCrashing(name)) return false;
    return !(status?.state?.running && this.#onceReady.has(status.containerID));
  }

  #memberOf(pod: Pod): Member | null {
    const { pods } = this.#run;
    const node = pods.nodes.find((one) => pods.podOf(one) === pod);
    if (node !== undefined) return { name: node, status: pods.statusOf(node) };
    if (isLeaving(pod) || ownerOf(pod)?.kind === "Job") return null;
    return { name: pod.metadata.uid, status: pod.status.containerStatuses?.[0] };
  }

  #see(pod: Pod): void {
    const { name, status } = this.#memberOf(pod) ?? {};
    if (name === undefined) return;
    const id = status?.containerID;
    const own = this.#attempts.get(name) ?? { started: new Set(), crashed: new Set() };
    if (!this.#seen.has(id)) own.started.add(id);
    this.#seen.add(id);
    for (const { exit } of restartingExits(pod))
      if (own.started.has(exit.containerID)) own.crashed.add(exit.containerID);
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
