import type { Done } from "../../cluster/interfaces/control.ts";
import type { NodeName } from "../../cluster/interfaces/node-env.ts";
import { forEach } from "../../cluster/interfaces/utilities/callbacks.ts";
import type { FaultCall } from "../plan/nemesis-spec.ts";
import { subsetsIn } from "../targets/roles.ts";
import type { Subset } from "../targets/subsets.ts";
import { faultRecords, isCovered } from "../verdict/fault-records.ts";
import type { FaultRun } from "./fault-run.ts";
import { type Routine, resultOf, sleep } from "./interpreter.ts";
import type { Scope } from "./scope.ts";

/** A node of a schedule's tree. Its result says whether it may run again. */
export type Task = {
  run(turn?: Turn): Routine<boolean>;
  /** Records what never happened, when the schedule has stopped. */
  stop?(): void;
  /** Why the task did not get further, for `forEachNode`. Null if `stop` has recorded that. */
  obstacle?: string | null | undefined;
};

/** What `forEachNode` passes to its body. */
export type Turn = {
  readonly node: NodeName;
  /** How many nodes get a turn, and how many of them come after this one. */
  readonly count: number;
  readonly leftCount: number;
  /** The body adds the instances that it begins on the node. */
  readonly runs: FaultRun[];
};

export function wait(ms: number): Task {
  return {
    *run() {
      yield* sleep(ms);
      return true;
    },
  };
}

/** Runs all tasks in order. The last decides whether the sequence may run again. */
export function sequence(...tasks: Task[]): Task {
  return parentOf(tasks, function* () {
    let mayRepeat = false;
    for (const task of tasks) mayRepeat = yield* task.run();
    return mayRepeat;
  });
}

/** Runs the tasks that `draw` chooses for this turn, in its order. */
export function drawn<Key>(tasks: ReadonlyMap<Key, Task>, draw: () => readonly Key[]): Task {
  return parentOf([...tasks.values()], function* () {
    return yield* sequence(...draw().flatMap((key) => tasks.get(key) ?? [])).run();
  });
}

/** Starts the tasks in order. Ends when all have ended. */
export function parallel(scope: Scope, tasks: readonly Task[]): Task {
  return parentOf(tasks, function* () {
    const spawn = (task: Task, done: Done): void => scope.interpreter.spawn(task.run(), done);
    yield* resultOf((done) => forEach(tasks, spawn, () => done()));
    return false;
  });
}

export function repeat(body: Task): Task {
  return parentOf([body], function* () {
    while (yield* body.run());
    return false;
  });
}

/** Implements `unless: covered`. Only the faults since the entry's previous turn count, so each pass covers the nodes again. */
export function unlessCovered(scope: Scope, entry: FaultCall, body: Task): Task {
  const { lines } = scope.injector;
  let seenCount = lines.length;
  return parentOf([body], function* () {
    const nodes = yield* scope.nodesIn(subsetsIn(entry));
    if (!isCovered(faultRecords(lines.slice(seenCount)), entry.fault, nodes)) yield* body.run();
    seenCount = lines.length;
    return true;
  });
}

/** Implements `each`, within all `subsets`. The nodes that it never reached are recorded under the name of `fault`. */
export function forEachNode(
  scope: Scope,
  fault: string,
  body: Task,
  subsets: readonly Subset[] = [],
): Task {
  let missed = new Set(subsets.length === 0 ? scope.known.nodes : ["any node"]);
  let turn: Turn | undefined;
  let stuck: string | undefined;
  const endTurn = ({ node, runs }: Turn): boolean => {
    if (runs.some(({ isInjected }) => isInjected)) missed.delete(node);
    const isStuck = runs.some((run) => run.isStuck);
    if (isStuck) stuck ??= `${node} did not recover`;
    return !isStuck;
  };
  return {
    *run() {
      const nodes = yield* scope.nodesIn(subsets);
      if (nodes.length === 0) {
        stuck = "its selectors matched none";
        // A sequential schedule would otherwise repeat this entry without any time passing.
        yield* sleep(1000);
      } else if (turn === undefined) [missed, stuck] = [new Set(nodes), undefined];
      for (const [at, node] of nodes.entries()) {
        turn = { node, count: nodes.length, leftCount: nodes.length - at - 1, runs: [] };
        // Continuing after a node that is stuck would take down one node after the other.
        if (!(yield* body.run(turn)) || !endTurn(turn)) return false;
      }
      return true;
    },
    stop() {
      body.stop?.();
      if (turn !== undefined) endTurn(turn);
      if (missed.size === 0 || body.obstacle === null) return;
      const why = stuck ?? body.obstacle ?? "the time ran out";
      scope.unmet(fault, "turns", `\`each\` never reached ${[...missed].join(", ")}: ${why}`);
    },
  };
}

function parentOf(children: readonly Task[], run: Task["run"]): Task {
  const stop = (): void => {
    for (const child of children) child.stop?.();
  };
  return { run, stop };
}
