import type { NodeName } from "../../../interfaces/node-env.ts";
import { isReady, restartingExits, statusesOf } from "../api/pod-status.ts";
import type { Run } from "../run.ts";

const crashesMin = 2;

/** Finds the nodes that keep crashing although nothing around them changes. Their back-off is their own doing. */
export class CrashLoops {
  /** The number of changes before each container appeared. A container may crash because of a fault that is now healed. */
  readonly #changesBefore = new Map<string | undefined, number>();
  readonly #crashes = new Map<NodeName, Set<string | undefined>>();
  readonly #unready = new Set<NodeName>();
  /** A crashing pod may be ready for a moment at each start, so only its first return counts. */
  readonly #returned = new Set<NodeName>();
  #changes = 0;

  constructor({ view, pods }: Run) {
    view.on("pods", (pod) => {
      const node = pods.nodes.find((one) => pods.podOf(one) === pod);
      if (node === undefined) return;
      for (const { containerID } of statusesOf(pod)) this.#see(containerID);
      for (const { exit } of restartingExits(pod))
        if (this.#changesBefore.get(exit.containerID) === this.#changes)
          this.#crashes.set(node, new Set(this.#crashes.get(node)).add(exit.containerID));
      if (!isReady(pod)) this.#unready.add(node);
      else if (this.#unready.delete(node) && !this.#returned.has(node)) this.#noteReturn(node);
    });
    for (const { containerID } of view.all("pods").flatMap(statusesOf)) this.#see(containerID);
  }

  has(node: NodeName): boolean {
    return (this.#crashes.get(node)?.size ?? 0) >= crashesMin;
  }

  /** Gives all nodes new attempts, because a fault has ended. */
  reset(): void {
    this.#changes += 1;
    this.#crashes.clear();
    this.#returned.clear();
  }

  #see(id: string | undefined): void {
    if (!this.#changesBefore.has(id)) this.#changesBefore.set(id, this.#changes);
  }

  /** The other nodes may have crashed because they need this one. */
  #noteReturn(node: NodeName): void {
    this.#returned.add(node);
    for (const [other, ids] of this.#crashes) {
      if (other === node) continue;
      for (const id of ids) this.#changesBefore.set(id, -1);
      ids.clear();
    }
  }
}
