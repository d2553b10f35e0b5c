import type { NodeName } from "../../../cluster/interfaces/node-env.ts";
import type { Rng } from "../../../cluster/interfaces/utilities/rng.ts";
import type { Generator } from "./generator.ts";
import type { Members } from "./readers.ts";
import type { Worker, Workers } from "./workers.ts";

type Options = {
  readonly observe: Generator["observe"];
  readonly nodes?: readonly NodeName[];
  readonly members?: Members;
  readonly rng: Rng;
};

/**
 * Sends each step with `node: other` to another node than the one that served the step before it. A session cannot move, so a
 * second client of the same group sends it, while the journey's own client waits.
 */
export function withOtherNodes(workers: Workers, options: Options): Workers {
  const { observe, nodes = [], members } = options;
  const rng = options.rng.fork("other-nodes");
  const idle = new Set<Worker>();

  function helperOf({ team: { group } }: Worker, home: NodeName | undefined): Worker {
    const found = idle
      .values()
      .find(({ team }) => team.group.name === group.name && team.home === home);
    if (found !== undefined && idle.delete(found)) return found;
    return workers.add({ group: { ...group, route: "pinned" }, home, isAside: true });
  }

  const perform: Workers["perform"] = (worker, invocation, onDone, intendedNs) => {
    const { awayFrom } = invocation;
    if (awayFrom === undefined) return workers.perform(worker, invocation, onDone, intendedNs);
    const all = [...(members?.().keys() ?? nodes)];
    // A response need not name its node.
    const last = awayFrom ?? worker.team.home ?? all[worker.thread % all.length];
    const others = all.filter((node) => node !== last);
    const helper = helperOf(worker, others.length > 0 ? rng.pick(others) : last);
    const onStep: typeof onDone = (_helper, _invocation, completion) => {
      idle.add(helper);
      observe(worker, invocation, completion);
      onDone(worker, invocation, completion);
    };
    workers.perform(helper, invocation, onStep, intendedNs);
  };
  return { ...workers, perform };
}
