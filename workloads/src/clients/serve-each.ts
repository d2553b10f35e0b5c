// Tests whether every node serves every operation, in the warm-up and after the last heal. A demand is one operation at one node.
import { isServed } from "porcupine-ts/internal";
import type { Clock, NodeName } from "../../../cluster/interfaces/node-env.ts";
import type { Completion, Invocation } from "../../../cluster/interfaces/system.ts";
import { everyStep, type OperationSpec } from "../operation-spec.ts";
import type { Generator } from "./generator.ts";
import type { Demand } from "./run-lines.ts";
import type { Worker, Workers } from "./workers.ts";

export type ServeEachPlan = {
  readonly isDue: () => boolean;
  /** Whether to keep trying a demand that has not been served. */
  readonly isOwed: (demand: Demand, all: readonly Demand[]) => boolean;
  readonly onEnd: (demands: readonly Demand[]) => void;
};

type Clients = {
  readonly workers: Workers;
  /** The threads of earlier calls, by node. */
  readonly pinned: Map<NodeName, Worker>;
  readonly generator: Generator;
  readonly clock: Clock;
  readonly nodes: readonly NodeName[];
  readonly operations: readonly OperationSpec[];
};

const retryMs = 200;
/** After this many rejections, a prerequisite such as the last seat is taken to be used up. */
const rejectionsMax = 20;

/**
 * Sends each operation to each node until it is served. It uses pinned clients, because the regular ones move away from a broken
 * node. The last round starts after the limit, so that one operation's timeouts cannot use up the time of another.
 */
export function serveEach(clients: Clients, { isDue, isOwed, onEnd }: ServeEachPlan): void {
  const { workers, pinned, generator, clock, nodes } = clients;
  const operations = everyStep(clients.operations);
  const names = [...new Set(operations.map(({ f }) => f))];
  const all: Demand[] = nodes.flatMap((node) => names.map((f) => ({ f, node, isServed: false })));
  const sent = new Set<Demand>();
  let active = nodes.length;
  const openAt = ({ team }: Worker) =>
    all.filter((one) => one.node === team.home && !one.isServed && isOwed(one, all));

  const rejections = new Map<Demand, number>();

  /** A demand that a user or a journey never got to shares the fate of the call before it. */
  function noteBlocked(
    demand: Demand,
    { f }: Invocation,
    { error, accessError, rejected }: Completion,
    isLast: boolean,
  ): void {
    const count = (rejections.get(demand) ?? 0) + 1;
    if (rejected) rejections.set(demand, count);
    const isUsedUp = rejected === true && (count >= rejectionsMax || isLast);
    Object.assign(demand, {
      isServed: isUsedUp,
      error: `its prerequisite ${f} ended with ${error}`,
      accessError,
    });
  }

  function send(worker: Worker, round: readonly Demand[], isLast: boolean): void {
    const [demand, ...rest] = round.filter((one) => isOwed(one, all));
    if (demand !== undefined) {
      const mix = operations.filter(({ f }) => f === demand.f);
      // The generator may substitute an operation that has to come first.
      workers.perform(worker, generator.next(worker, mix), (_worker, call, completion) => {
        const tried = openAt(worker).find((one) => one.f === call.f);
        if (tried) sent.add(tried);
        const { error, accessError } = completion;
        if (tried) Object.assign(tried, { isServed: isServed(completion), error, accessError });
        if (call.journey === undefined && call.user === undefined)
          return send(worker, rest, isLast);
        if (completion.type !== "ok" && !sent.has(demand))
          noteBlocked(demand, call, completion, isLast);
        const left = generator.nextStep?.(worker) ? round : rest.filter((one) => !one.isServed);
        send(worker, left, isLast);
      });
    } else if (!isLast && openAt(worker).length > 0) {
      clock.setTimer(retryMs, () => send(worker, openAt(worker), isDue()));
    } else if (--active === 0) {
      generator.replaceBlocked();
      onEnd(all);
    }
  }

  const group = { name: "", clients: 1, clientsMax: 1, route: "pinned", operations } as const;
  for (const home of nodes) {
    const worker = pinned.get(home) ?? workers.add({ group, home });
    pinned.set(home, worker);
    clock.setTimer(0, () => send(worker, openAt(worker), false));
  }
}
