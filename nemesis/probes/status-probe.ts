import type { Json, Timer } from "../../cluster/interfaces/node-env.ts";
import type { StatusProbe } from "../../cluster/interfaces/system.ts";
import { collectByName } from "../../cluster/interfaces/utilities/callbacks.ts";
import type { Fault, FaultContext, Observation, Observations } from "../fault.ts";

const copies = 3;
/** The interval between copies of a request. It is far longer than a normal response time. */
const copiesApartMs = 100;

/**
 * Requests a node's status, and resends while there is no response, because another fault may drop some requests. The result
 * is `silent` if no request got a response.
 */
export function queryStatus(
  { status, clock }: Pick<FaultContext, "status" | "clock">,
  node: string,
  done: (probe: StatusProbe) => void,
): void {
  let sent = 0;
  let silent = 0;
  let isDone = false;
  let next: Timer | null = null;
  const send = (): void => {
    sent += 1;
    next = sent < copies ? clock.setTimer(copiesApartMs, send) : null;
    status(node, (probe) => {
      if (probe.kind === "silent") silent += 1;
      if (isDone || (probe.kind === "silent" && silent < copies)) return;
      isDone = true;
      next?.cancel();
      done(probe);
    });
  };
  send();
}

/**
 * Gives a node more time after each request that it missed, up to the clients' timeout. The first requests stay short, so that a
 * pause shows quickly. The later ones tell a node that is slow after its restart from one that did not come back.
 */
export function withPatience(
  status: FaultContext["status"],
  operationMs: number,
): FaultContext["status"] {
  const misses = new Map<string, number>();
  return (node, done) => {
    const missed = (): number => misses.get(node) ?? 0;
    const onProbe = (probe: StatusProbe): void => {
      // A response keeps the limit, because all targets must respond in the same probe.
      if (probe.kind === "silent") misses.set(node, missed() + 1);
      done(probe);
    };
    status(node, onProbe, Math.min(operationMs, Math.round(100 * 1.25 ** missed())));
  };
}

/**
 * The probe for faults that stop a process. It requests every target's status, as a client would. The result for each node is
 * `answers`, `refused` or `silent`.
 */
export const probeStatus: Fault["probe"] = (context, { targets }, done) => {
  collectByName<string>(
    targets,
    (node, next) => queryStatus(context, node, ({ kind }) => next(kind)),
    (kinds) => done(null, kinds),
  );
};

/** For instance `status probes: before n1 responded; during n1 silent; after n1 responded`. */
export function describeAnswers({ before, during, after }: Observations): string {
  const seen = Object.entries({ before, during, after }).map(([when, answers]) => {
    const words = Object.entries(answers).map(
      ([node, answer]) => `${node} ${answer === "answers" ? "responded" : answer}`,
    );
    return `${when} ${words.length === 0 ? "not measured" : words.join(", ")}`;
  });
  return `status probes: ${seen.join("; ")}`;
}

export function allAre(answers: Observation, kind: string): boolean {
  const all = Object.values(answers);
  return all.length > 0 && all.every((answer) => answer === kind);
}

/** Whether every process probed during the fault is gone, and was running before. */
export function areGone(before: Observation, during: Observation): boolean {
  const all = Object.entries(during);
  return all.length > 0 && all.every(([node, now]) => isGone(before[node], now));
}

/**
 * A killed process refuses connections, or is silent behind a proxy. Silence proves nothing if the node was already silent. A
 * busy node may be silent, but only a dead node refuses connections.
 */
function isGone(before: Json | undefined, during: Json): boolean {
  if (during === "refused") return before === "answers" || before === "silent";
  return during === "silent" && before === "answers";
}
