import type { ProgramSystem } from "../../interfaces/system.ts";
import { system as gfs } from "../built-in/gfs/system.ts";
import { system as kvsrv } from "../built-in/kvsrv/system.ts";
import { system as primaryBackup } from "../built-in/primary-backup/system.ts";
import { system as raftKv } from "../built-in/raft-kv/system.ts";
import { system as twoPhaseCommit } from "../built-in/two-phase-commit/system.ts";
import { system as znodes } from "../built-in/znodes/system.ts";
import { loadOwn } from "./load-own.ts";

const builtIn: readonly ProgramSystem[] = [
  kvsrv,
  raftKv,
  primaryBackup,
  twoPhaseCommit,
  znodes,
  gfs,
];

/** Every system that can be tested, in the order of `whitewater list systems`. */
export async function loadSystems(): Promise<readonly ProgramSystem[]> {
  const folder = new URL("../built-in/", import.meta.url);
  const own = await loadOwn<{ system: ProgramSystem }>(folder, (name) => `${name}/system`, builtIn);
  return [...builtIn, ...own.map(({ system }) => system)];
}
