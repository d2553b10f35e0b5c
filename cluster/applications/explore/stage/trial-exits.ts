import { linksOf } from "../../../../nemesis/targets/edges.ts";
import { type Edge, edgeName } from "../../../interfaces/calls.ts";
import { type Cluster, linkKey } from "../../../interfaces/control.ts";
import type { NodeName } from "../../../interfaces/node-env.ts";
import { withTimestamps } from "../../../run/lifecycle/stages/clients-and-nemesis.ts";
import { exitLine, takeExits } from "../../../run/lifecycle/watch/watch-exits.ts";
import type { LoadOptions } from "../../../run/run-request.ts";
import type { ClassifiedExit } from "../../../run/verdict/exits/classify-exit.ts";
import type { FaultSoFar } from "../../../run/verdict/exits/lacked-dependency.ts";

/** Applies the rules for exits to an exploration, whose faults bypass the nemesis. */
export class TrialExits {
  readonly #options: LoadOptions;
  readonly #all: ClassifiedExit[];
  readonly #edges = new Map<string, Edge>();
  #cluster: Cluster | undefined;
  #kills: FaultSoFar[] = [];

  /** Adds the exits to `all`. */
  constructor(options: LoadOptions, all: ClassifiedExit[]) {
    this.#options = options;
    this.#all = all;
    this.#cluster = options.cluster;
  }

  /** Pass undefined before a boot, which watches its own exits. */
  follow(cluster: Cluster | undefined): void {
    this.update();
    this.#cluster = cluster;
    this.#kills = [];
  }

  /** Returns all exits so far, and starts a service again if its exit is excused. */
  update(): readonly ClassifiedExit[] {
    const [cluster, { env, request }] = [this.#cluster, this.#options];
    if (cluster === undefined) return [...this.#all];
    const starts = this.#kills.flatMap(({ effect: { down = [] }, healedAt }) =>
      down.map((node) => ({ node, atNs: healedAt ?? Infinity })),
    );
    const faults = {
      records: () => this.#kills,
      starts,
      calls: { edges: [...this.#edges.values()] },
    };
    for (const exit of takeExits({ ...this.#options, cluster }, faults)) {
      const line = exitLine(exit, this.#all);
      this.#all.push(exit);
      if (line !== null) withTimestamps(env.clock, request.onProgress)(line);
      if (exit.restartBecause) cluster.control.start(exit.node, () => undefined);
    }
    return [...this.#all];
  }

  /** A failed call excuses no exit. It does not end the excuse of a kill either, because trials have no pause between them. */
  duringFault(edge: Edge, isActive: boolean, down: readonly NodeName[]): void {
    const nowNs = this.#options.env.clock.now();
    this.#edges.set(edgeName(edge), edge);
    if (!isActive) {
      const heal = { healBeganAt: nowNs, healedAt: nowNs, healed: true };
      this.#kills = this.#kills.map((kill) => (kill.healed ? kill : { ...kill, ...heal }));
    } else if (down.length > 0) {
      const times = { injectedAt: nowNs, healBeganAt: null, healedAt: null, healed: null };
      this.#kills.push({ fault: "kill", effect: { down, excused: down }, ...times });
      this.#learnEdges();
    }
  }

  /** A service may need the killed one through an edge that gets no trial. */
  #learnEdges(): void {
    const { roles = {} } = this.#options.request.terms.topology;
    const services = Object.keys(roles);
    this.#cluster?.control.calls?.count((_, counts) => {
      for (const edge of services.flatMap((caller) =>
        services.map((callee) => ({ caller, callee })),
      ))
        if (linksOf(edge, roles).some((link) => counts[linkKey(link)]))
          this.#edges.set(edgeName(edge), edge);
    });
  }
}
