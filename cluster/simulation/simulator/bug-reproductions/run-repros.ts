import type { BugRepro } from "../../../interfaces/bug-repro.ts";
import type { BugInfo, ProgramSystem } from "../../../interfaces/system.ts";
import { repros as gfs } from "../../built-in/gfs/repros.ts";
import * as kvsrv from "../../built-in/kvsrv/repros.ts";
import * as primaryBackup from "../../built-in/primary-backup/repros.ts";
import * as raftKv from "../../built-in/raft-kv/repros.ts";
import { repros as twoPhaseCommit } from "../../built-in/two-phase-commit/repros.ts";
import { repros as znodes } from "../../built-in/znodes/repros.ts";
import { runRepro } from "./run-repro.ts";

/** A repro is a script that reproduces a planted bug in the simulator. It relies on timing, so it may need another seed. */
export const seeds: readonly number[] = [1, 2, 3, 4, 5, 6, 7, 8];

/** The repros of each system that has any. */
export const reprosOf: Readonly<Record<string, Readonly<Record<string, BugRepro>>>> = {
  kvsrv,
  "raft-kv": raftKv,
  "primary-backup": primaryBackup,
  "two-phase-commit": twoPhaseCommit,
  znodes,
  gfs,
};

/** Runs the systems' repros. The result for a bug is whether one of a few seeds exposes it, or null if it has no repro. */
export function runRepros(
  systems: ReadonlyMap<string, ProgramSystem>,
): (bug: BugInfo) => boolean | null {
  return (bug) => {
    const system = [...systems.values()].find(({ bugs }) => bugs.includes(bug));
    const repro = system && reprosOf[system.name]?.[bug.id];
    if (system === undefined || repro === undefined) return null;
    return seeds.some((seed) =>
      runRepro({ repro, system, bug, seed }).findings.some(({ kind }) => kind === repro.shows),
    );
  };
}
