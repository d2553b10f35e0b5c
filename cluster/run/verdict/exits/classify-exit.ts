// Decides why a node exited, and who is to blame. Drivers only report facts, which `Exit` lists.

import { traitsOf } from "../../../../nemesis/known-faults.ts";
import type { Exit, ProcessExit } from "../../../interfaces/exits.ts";
import { lackedDependency, type RunSoFar } from "./lacked-dependency.ts";

export type ExitCause =
  | "lost-runtime"
  | "lost-node"
  | "failed-probe"
  | "out-of-memory"
  | "killed"
  | "never-ran"
  | "host-resource"
  | "host-disk"
  | "restart-policy"
  | "deliberate-in-pod"
  | "missing-dependency"
  | "unexplained-start"
  | "crash";

/** `system` is a finding. `host` ends the run with exit code 69. With `nobody`, the node starts again and the exit is counted. */
type Blame = "system" | "host" | "nobody";

type Rule = {
  readonly cause: ExitCause;
  readonly blame: Blame;
  /** `run` is absent before the load, and for a program that is no node. */
  readonly applies: (exit: Exit, run?: RunSoFar) => boolean | undefined;
  /** Makes Whitewater start the node again, and print this reason. `nobody` needs it, unless the driver restarts the node. */
  readonly restartBecause?: string;
};

/** The first rule that applies decides. Any other exit is a `crash`. */
const exitRules: readonly Rule[] = [
  { cause: "lost-runtime", blame: "host", applies: ({ lost }) => lost === "runtime" },
  { cause: "lost-node", blame: "host", applies: ({ lost }) => lost === "node" },
  { cause: "failed-probe", blame: "nobody", applies: ({ pod }) => pod?.hasFailedProbe },
  { cause: "out-of-memory", blame: "host", applies: ({ isOutOfMemory }) => isOutOfMemory },
  {
    // These signals come from the OOM killer, an operator or a shutdown.
    cause: "killed",
    blame: "host",
    applies: ({ signal }) => /^SIG(?:KILL|TERM|INT|HUP)$/.test(signal ?? ""),
  },
  {
    // A shell exits with 126 or 127 if it cannot execute a program, and Node.js with 9 for an unknown flag.
    cause: "never-ran",
    blame: "host",
    applies: ({ code, message = "" }) =>
      [126, 127, 9].includes(code ?? 0) || /\bCannot find (?:module|package)\b/.test(message),
  },
  {
    cause: "host-resource",
    blame: "host",
    applies: ({ message = "" }) =>
      /\b(?:EMFILE|ENFILE|ENOMEM|EACCES|EADDRINUSE|EADDRNOTAVAIL)\b/.test(message),
  },
  {
    cause: "host-disk",
    blame: "host",
    applies: (exit, run) =>
      exit.isDiskFull ||
      (/\b(?:ENOSPC|EDQUOT|EROFS|EIO)\b/.test(exit.message ?? "") && !followsPowerLoss(exit, run)),
  },
  { cause: "restart-policy", blame: "nobody", applies: ({ isRestarted }) => isRestarted },
  {
    // Programs on Kubernetes exit on purpose when they lose their lease or the API server.
    cause: "deliberate-in-pod",
    blame: "nobody",
    applies: ({ pod, isPanic }) => pod && (!isPanic || pod.hasLostApi),
  },
  {
    cause: "missing-dependency",
    blame: "nobody",
    applies: (exit, run) => run && lackedDependency(exit, run) === "yes",
    restartBecause: "a dependency was down",
  },
  {
    cause: "unexplained-start",
    blame: "nobody",
    applies: (exit, run) => run && lackedDependency(exit, run) === "maybe",
    restartBecause: "it may need a peer to start",
  },
];

type Classification = Omit<Rule, "applies">;
export type ClassifiedExit = ProcessExit & Classification;

/** Adds the cause and the blame to an exit. The exit and the faults of `run` must be on the same clock. */
export function classifyExit<E extends Exit>(exit: E, run?: RunSoFar): E & Classification {
  const rule = exitRules.find(({ applies }) => applies(exit, run));
  if (rule === undefined) return { ...exit, cause: "crash", blame: "system" };
  const { applies: _, ...found } = rule;
  // A pod's signals, limits and volumes come from its manifest, and the kubelet starts it again.
  return { ...exit, ...found, blame: exit.pod && rule.blame === "host" ? "nobody" : rule.blame };
}

/** A node may respond before it has read all its files. */
const recoversWithinNs = 60e9;

/** Shortly after a power loss, a disk error in a node's log is about its own files, and not about the host's disk. */
function followsPowerLoss({ node, atNs }: Exit, run?: RunSoFar): boolean {
  const stop = run?.records.findLast(({ effect }) => effect.down?.includes(node));
  if (stop === undefined || !traitsOf(stop.fault).cutsPower) return false;
  return stop.healed !== true || atNs - (stop.healedAt ?? 0) < recoversWithinNs;
}
