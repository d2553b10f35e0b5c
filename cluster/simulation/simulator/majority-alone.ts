import { loadLimitMs } from "../../../workloads/src/workload.ts";
import type { Clock, NodeName } from "../../interfaces/node-env.ts";
import { type NodeProgram, wrapEnv } from "../../interfaces/program.ts";
import { createRng } from "../../interfaces/utilities/rng.ts";
import type { ClientsAndNemesis } from "../../run/lifecycle/stages/clients-and-nemesis.ts";
import type { RunContext } from "../../run/run-request.ts";
import { type CorePlan, drawEarlyCore } from "./liveness-core.ts";

/**
 * Implements `heal: majority`: when the load ends, it cuts off a core (a quorum that must keep serving) from the other nodes.
 *
 * It drops frames at their receiver instead of cutting links. The nemesis would join a cut link when it heals a partition, or
 * would report that the partition had outlived its heal.
 */
export class MajorityAlone {
  readonly #context: RunContext;
  #nemesis: ClientsAndNemesis["nemesis"] | null = null;
  #plan: CorePlan | null = null;
  /** The nodes that receive frames only from one another, or null while all frames pass. */
  #inside: ReadonlySet<NodeName> | null = null;

  constructor(context: RunContext) {
    this.#context = context;
  }

  /** The run without its quiet end, in which all nodes could repair one another. */
  get context(): RunContext {
    const { workload } = this.#context;
    const nemesis = { ...workload.nemesis, quiet: { ...workload.nemesis.quiet, lastMs: 0 } };
    return { ...this.#context, workload: { ...workload, nemesis } };
  }

  wrap(program: NodeProgram<unknown>): NodeProgram<unknown> {
    return wrapEnv(program, (env) => {
      const onFrame: typeof env.network.onFrame = (handler) =>
        env.network.onFrame((from, frame) => {
          if (this.#inside?.has(from) === this.#inside?.has(env.node)) handler(from, frame);
        });
      return { ...env, network: { ...env.network, onFrame } };
    });
  }

  /** Call this when the load starts. The faults end with its duration, while the last operations are still in flight. */
  watch(nemesis: ClientsAndNemesis["nemesis"], clock: Clock): void {
    this.#nemesis = nemesis;
    const { workload } = this.#context;
    const limitMs = loadLimitMs(workload);
    if (workload.phases === undefined && Number.isFinite(limitMs))
      clock.setTimer(limitMs, () => this.isolate());
  }

  /** Chooses the core and cuts it off. Later calls only return the same core. */
  isolate(): CorePlan {
    if (this.#plan !== null) return this.#plan;
    const { seed, terms } = this.#context;
    // A later fault could remove a node that the core needs, or destroy its data.
    this.#nemesis?.stop(() => undefined);
    const records = this.#nemesis?.records() ?? [];
    this.#plan = drawEarlyCore(terms.topology, records, createRng(seed).fork("core"));
    this.#inside = new Set(this.#plan.core);
    return this.#plan;
  }

  reconnect(): void {
    this.#inside = null;
  }
}
