import type { Done, Link } from "../../interfaces/control.ts";
import type { NodeName } from "../../interfaces/node-env.ts";
import { createInvariants, type Invariants } from "../built-in/raft/invariants.ts";
import type { TraceJudge } from "./observe-nodes.ts";
import { createWorld, type World, type WorldOptions } from "./world/world.ts";

/**
 * A simulated cluster that a script controls. Virtual time advances in `run` and in methods that wait. Everything else happens
 * instantly. The invariants of Raft, or of another protocol, are checked at every step.
 */
export class ScriptedCluster {
  readonly nodes: readonly NodeName[];
  readonly world: World;
  readonly invariants: Invariants;
  readonly #down = new Set<NodeName>();

  constructor(options: WorldOptions<unknown> & { readonly judge?: TraceJudge }) {
    const { judge = "raft" } = options;
    this.nodes = options.nodes;
    this.invariants = createInvariants(options.nodes);
    this.world = createWorld({
      ...options,
      onTrace: (node, inc, record) => {
        if (judge === "raft") this.invariants.observe(node, inc, record, this.world.now());
        else judge?.observe(node, record, this.world.now());
        options.onTrace?.(node, inc, record);
      },
    });
  }

  /** Advances virtual time by `ms`. */
  run(ms: number): void {
    this.world.runUntil(this.world.now() + ms * 1e6);
  }

  /** Returns all nodes except these, in order. */
  others(...nodes: readonly NodeName[]): readonly NodeName[] {
    return this.nodes.filter((node) => !nodes.includes(node));
  }

  kill(...nodes: readonly NodeName[]): void {
    for (const node of nodes) {
      this.#down.add(node);
      this.world.control.kill(node, check);
    }
  }

  start(...nodes: readonly NodeName[]): void {
    for (const node of nodes) {
      this.#down.delete(node);
      this.world.control.start(node, check);
    }
  }

  isUp(node: NodeName): boolean {
    return !this.#down.has(node);
  }

  /** Partitions the cluster into groups. A node that is in no group is isolated. */
  split(...groups: readonly (readonly NodeName[])[]): void {
    this.join();
    const groupOf = (node: NodeName) => groups.find((group) => group.includes(node)) ?? [node];
    const apart = linksBetween(this.nodes, this.nodes).filter(
      ({ from, to }) => !groupOf(from).includes(to),
    );
    this.world.control.cut(apart, check);
  }

  /** Restores all cut links. */
  join(): void {
    this.world.control.join(linksBetween(this.nodes, this.nodes), check);
  }
}

/** Returns the one-way links from each node in `from` to each node in `to`. */
export function linksBetween(from: readonly NodeName[], to: readonly NodeName[]): readonly Link[] {
  return from.flatMap((a) => to.filter((b) => b !== a).map((b) => ({ from: a, to: b })));
}

/** An action on a simulated cluster fails only if the script has a mistake. */
export const check: Done = (error) => {
  if (error !== null) throw error;
};
