import { stringify } from "yaml";
import type { FaultRecord } from "../verdict/fault-records.ts";
import type { NemesisSpec, ScriptStep } from "./nemesis-spec.ts";

/** Converts fault records to a script that replays them. The records' times must count from the start of the nemesis. */
export function scriptOf(records: readonly FaultRecord[]): ScriptStep[] {
  return records
    .flatMap(({ id, fault, injectedAt, healDueAt, targets, detail, effect }): ScriptStep[] => {
      if (injectedAt === null) return [];
      const instance = { targets, detail, effect };
      const inject = { atMs: injectedAt / 1e6, action: "inject", id, fault, instance } as const;
      if (healDueAt === null) return [inject];
      return [inject, { atMs: healDueAt / 1e6, action: "heal", id }];
    })
    .sort((one, other) => one.atMs - other.atMs);
}

/**
 * The text of `schedule.yaml`: a `nemesis:` mapping with a script, in the format of workload files. A swarm's random choices
 * about the environment are not stored, because the seed reproduces them.
 */
export function formatSchedule(
  script: readonly ScriptStep[],
  { swarm, endMs }: Pick<NemesisSpec, "swarm" | "endMs">,
): string {
  const steps = script.map(({ atMs, ...step }) => ({ at: `${atMs}ms`, ...step }));
  const end = endMs === undefined ? {} : { end: `${endMs}ms` };
  const nemesis = { ...(swarm === true && { swarm }), ...end, script: steps };
  return stringify(nemesis, {
    aliasDuplicateObjects: false,
    flowCollectionPadding: true,
    lineWidth: 100,
  });
}
