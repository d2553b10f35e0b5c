import type { Op } from "../../history/history.ts";
import type { Deviation } from "../decide/compare-trials.ts";
import { Exploration } from "../exploration.ts";

const pair = { name: "pay@calls", kind: "sweep", operations: ["pay", "pay"] } as const;
const errorIf = (body: Record<string, unknown>): boolean =>
  Boolean(body["error"] || body["errors"]);

/** `snapshots` has the reads of two controls without the call, two with it, and the trial with a fault. */
export function deviationOf(
  snapshots: readonly object[],
  call: { outcome: string; isAmbiguous?: boolean },
  plan: { accept: string[]; repeats?: object },
): Deviation | undefined {
  const exploration = new Exploration("settled");
  const push = (f: string, value: object) =>
    exploration.push({ process: "nemesis", f, value } as Op);
  push("exploration", { pairs: [pair], ignore: [], ...plan });
  for (const [id, reads] of snapshots.entries()) {
    const isControl = id < 4;
    const calls = id < 2 ? [] : [{ slot: 0, ...call, ...(isControl && { outcome: "ok" }) }];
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
  return exploration.compare(pair).deviations[0];
}

/** Each state is one body, or a list with a body for each read. In a string, ID stands for the id of the trial. An undecided trial gives its code. */
export function judgeFault(
  before: object,
  after: object,
  seen: object,
  accept: string[],
  isError: typeof errorIf = errorIf,
): string {
  const snapshots = [before, before, after, after, seen].map((state, id) => {
    const bodies = [JSON.parse(JSON.stringify(state).replaceAll("ID", `7${id}`))].flat();
    return {
      ...bodies.map(({ errorHeaders, ...body }) => ({
        body,
        errorHeaders,
        isOwn: true,
        isError: isError(body),
      })),
    };
  });
  const deviation = deviationOf(snapshots, { outcome: "error" }, { accept });
  if (deviation === undefined) return "legal";
  return deviation.doubt ? deviation.results[0].code : "wrong";
}
