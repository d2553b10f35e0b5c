import type { Op } from "../../../../../history/history.ts";
import { Exploration } from "../exploration.ts";

const pair = { name: "pay@calls", kind: "sweep", operations: ["pay", "pay"] } as const;
const errorIf = (body: Record<string, unknown>): boolean =>
  Boolean(body["error"] || body["errors"]);

/** Each state is one body, or a list with a body for each read. In a text, ID stands for the id of the trial. */
export function judgeFault(
  before: object,
  after: object,
  seen: object,
  accept: string[],
  isError: typeof errorIf = errorIf,
): string {
  const exploration = new Exploration("settled");
  const push = (f: string, value: object) =>
    exploration.push({ process: "nemesis", f, value } as Op);
  push("exploration", { pairs: [pair], ignore: [], accept });
  for (const [id, state] of [before, before, after, after, seen].entries()) {
    const isControl = id < 4;
    const calls = id < 2 ? [] : [{ slot: 0, outcome: isControl ? "ok" : "error" }];
    const bodies = [JSON.parse(JSON.stringify(state).replaceAll("ID", `7${id}`))].flat();
    const reads = {
      ...bodies.map(({ errorHeaders, ...body }) => ({
        body,
        errorHeaders,
        isOwn: true,
        isError: isError(body),
      })),
    };
    push("trial", {
      id,
      pair: pair.name,
      isControl,
      calls,
      ids: {},
      ...(!isControl && { fault: "x" }),
    });
    push("snapshot", { trial: id, isSettled: true, reads });
  }
  const [deviation] = exploration.compare(pair).deviations;
  return deviation ? (deviation.doubt ?? "wrong") : "legal";
}
