import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { loadWorkload } from "../../../workloads/src/reader/load-workload.ts";
import type { Workload } from "../../../workloads/src/workload.ts";
import { InputError } from "../../interfaces/errors.ts";
import { projectRoot } from "../../interfaces/utilities/project.ts";
import type { FullRegistries } from "../../simulation/registry/registry.ts";
import type { Entrant } from "./trials.ts";

/** The workloads of each system on containers and processes, which cannot run a search. None targets a specific bug. */
const real: Readonly<Record<string, readonly string[]>> = {
  "raft-kv": ["kv-contended", "append", "lease-lock", "snapshot-kills", "sim-members"],
  kvsrv: ["kvsrv-unreliable", "kvsrv-lock"],
  "primary-backup": ["primary-backup"],
  "two-phase-commit": ["two-phase-commit", "bank"],
  znodes: ["znodes"],
  gfs: ["gfs"],
};

/** Chooses the systems to measure, and counts the bugs of the catalogue that some schedule can expose. */
export async function chooseEntrants(
  registries: FullRegistries,
  ids: readonly string[] | null,
  isSimulated: boolean,
): Promise<{ readonly entrants: readonly Entrant[]; readonly totalBugs: number }> {
  const wanted = ids === null ? null : new Set(ids.map((id) => id.toUpperCase()));
  const entrants: Entrant[] = [];
  for (const { name, bugs, search } of registries.systems.values()) {
    const chosen = bugs.filter(
      ({ id, equivalent }) => equivalent === null && (wanted?.delete(id) ?? true),
    );
    if (chosen.length === 0) continue;
    const workloads = await Promise.all(
      (isSimulated ? [`search-${name}`] : (real[name] ?? [])).map((one) => load(registries, one)),
    );
    if (workloads.length === 0) throw new RangeError(`${name} has bugs but no generic workload`);
    entrants.push({
      subject: name,
      bugs: chosen,
      workloads,
      ...(isSimulated && search && { faults: search.faults }),
    });
  }
  if (wanted !== null && wanted.size > 0) {
    const known = [...registries.systems.values()].flatMap(({ bugs }) => bugs.map(({ id }) => id));
    throw new InputError(
      `--bugs must list detectable planted bugs (${known.join(", ")}), got ${[...wanted].join(", ")}`,
    );
  }
  return { entrants, totalBugs: entrants.reduce((sum, { bugs }) => sum + bugs.length, 0) };
}

async function load(registries: FullRegistries, name: string): Promise<Workload> {
  const file = join(projectRoot, "workloads", `${name}.yaml`);
  return loadWorkload({ file, text: await readFile(file, "utf8"), registries });
}
