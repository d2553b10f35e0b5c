import type { Observation } from "../../../nemesis/fault.ts";
import { leaderUseOf } from "../../../nemesis/plan/leader-use.ts";
import { isSubset } from "../../../nemesis/targets/subsets.ts";
import { type Diagnostic, type Path, problemAt } from "../yaml/diagnostic.ts";
import { listIn, type Mapping, mappingIn } from "../yaml/yaml-source.ts";
import { sequenceKeys } from "./nemesis-schema.ts";

const needsEpisode = "needs `optional: true`, and `episodes` in the schedule";

function* refuseInScript(owner: Mapping, path: Path, key: string, why: string) {
  for (const [at, step] of listIn(owner["script"]).entries())
    if (key in mappingIn(step))
      yield { path: [...path, "script", at, key], message: `${key}: ${why}`, at: "key" } as const;
}

/** Checks the keys that need a sequential schedule, and those that exclude one. Takes the unvalidated schedule. */
export function* checkSequential(written: Mapping): Generator<Diagnostic> {
  const isSequential = written["sequential"] === true;
  // Episodes are the short sequences of faults in a search. In a dense schedule, they overlap without waiting for a recovery.
  const isDense = isSequential && written["overlap"] === true;
  if (isDense && !written["episodes"])
    yield problemAt(["overlap"], "with `sequential`, needs `episodes`");
  for (const key of isSequential ? ["swarm", "script"] : []) {
    if ((written[key] ?? false) === false) continue;
    yield problemAt([key], "cannot be combined with sequential");
  }
  if (!isSequential && written["episodes"] !== undefined)
    yield problemAt(["episodes"], "needs sequential: true");
  for (const key of ["background", "load"])
    yield* refuseInScript(written, [], key, "only the script of an entry can have this key");
  const faults = listIn(written["faults"]).map(mappingIn);
  for (const [at, fault] of faults.entries()) {
    const wrong = (key: string, message: string): Diagnostic => ({
      path: ["faults", at, key],
      message: `${key}: ${message}`,
      at: "key",
    });
    if (isSequential && fault["every"] !== undefined) {
      const message = "a sequential schedule runs its faults in order; set duration to repeat them";
      yield wrong("every", message);
    }
    if (isSequential && fault["at"] !== undefined)
      yield wrong("at", "cannot be combined with sequential");
    if (isSequential && fault["when"] !== undefined)
      yield wrong("when", "cannot be combined with sequential; use a script with until");
    for (const key of isSequential ? [] : [...sequenceKeys, "background"])
      if (fault[key] !== undefined) yield wrong(key, "needs sequential: true");
    if (!isSequential) continue;
    const isEpisode = Boolean(written["episodes"]) && fault["optional"] === true;
    for (const key of isDense ? ["script", "until", "load", "shuffle", "background"] : [])
      if (key in fault) yield wrong(key, "cannot be combined with overlap");
    if (isDense && written["episodes"] && !isEpisode)
      yield wrong("fault", "with overlap, needs optional: true");
    if ("load" in fault && !isEpisode) yield wrong("load", needsEpisode);
    if (!isEpisode) yield* refuseInScript(fault, ["faults", at], "load", needsEpisode);
    if (isEpisode && fault["situation"] === undefined)
      yield wrong("optional", "a fault sequence needs a name in `situation`");
    if (fault["until"] === "end" && at < faults.length - 1)
      yield wrong("until", "end needs the last entry");
    else if (
      fault["until"] === "failover" &&
      !isSubset(fault["nodes"]) &&
      leaderUseOf({ fault: String(fault["fault"]), parameters: fault as Observation }) !== "target"
    ) {
      const message = "only a fault on the leader, such as nodes: leader, can cause a failover";
      yield wrong("until", message);
    }
  }
}
