import { checkers } from "porcupine-ts";
import { checksFor, type ModelName } from "../../../../workloads/src/models/models.ts";
import { withDefaults } from "../../../../workloads/src/yaml/schema.ts";
import type { BugRepro, FindingKind } from "../../../interfaces/bug-repro.ts";
import type { NodeName } from "../../../interfaces/node-env.ts";
import { plantBug } from "../../../interfaces/program.ts";
import type { BugInfo, ProgramSystem } from "../../../interfaces/system.ts";
import { nodeNames } from "../../../interfaces/topology.ts";
import type { RaftRules } from "../../built-in/raft/core/raft-state.ts";
import { traceJudgeOf } from "../observe-nodes.ts";
import { calm } from "../world/background-faults.ts";
import { NotSetUp, ReproCluster } from "./repro-cluster.ts";

type Finding = { readonly kind: FindingKind; readonly text: string };

export type ReproRun = {
  /** Whether the schedule went as intended. */
  readonly isSetUp: boolean;
  /** Ordered by kind: invariants, exits, liveness, anomalies. */
  readonly findings: readonly Finding[];
};

type ReproRequest = {
  readonly repro: BugRepro;
  readonly system: ProgramSystem;
  /** Null for the correct build. */
  readonly bug: BugInfo | null;
  readonly seed: number;
};

/** How long the cluster may take to recover after all faults are healed. */
const recoverWithinMs = 10_000;
const budget = { stepsMax: 1e6, configurationsMax: 1e6, shouldStop: () => false };

/**
 * Runs a repro (a script that reproduces a planted bug) with one seed, and checks the traces and the history. For the
 * `append-list` model, it also heals the cluster and requires it to recover.
 */
export function runRepro({ repro, system, bug, seed }: ReproRequest): ReproRun {
  const model = repro.model ?? "append-list";
  const program = bug?.bug
    ? plantBug(system.deployment.program, bug.bug)
    : system.deployment.program;
  const watch = system.protocol?.watch();
  const stage: ReproCluster = new ReproCluster({
    program,
    rules: chooseElectionTimeouts(program.rules, (node) => stage.isFavoured(node)),
    nodes: nodeNames(repro.nodes),
    options: withDefaults(repro.options ?? {}, system.options),
    seed,
    background: calm,
    codecs: false,
    model,
    openClient: bug?.openClient ?? system.openClient,
    judge: traceJudgeOf(system, watch),
  });

  let isSetUp = true;
  try {
    repro.script(stage);
  } catch (error) {
    if (!(error instanceof NotSetUp)) throw error;
    isSetUp = false;
  }
  // Scripts for other models make their own liveness checks.
  const stuck = model === "append-list" ? findStuck(stage) : null;
  const findings: Finding[] = [];
  const [violation] = stage.invariants.violations();
  if (violation !== undefined) findings.push({ kind: "invariant", text: violation.sentence });
  for (const { node, reason } of stage.world.unexpectedExits()) {
    findings.push({ kind: "exit", text: `${node}: ${reason}` });
  }
  for (const text of stage.missed) findings.push({ kind: "liveness", text });
  if (stuck !== null) findings.push({ kind: "liveness", text: stuck });
  const inside = watch?.judge(stage.ops);
  if (inside?.verdict === "invalid") findings.push({ kind: "invariant", text: inside.summary });
  const promised = repro.checks ?? checksFor(model as ModelName, "linearizable");
  const checks = [
    ...(typeof promised === "string" ? [] : promised),
    { checker: "answers", options: {} },
  ];
  for (const { checker, options } of checks) {
    const result = checkers[checker]?.check(stage.ops, options, budget);
    if (result?.verdict === "invalid") findings.push({ kind: "anomaly", text: result.summary });
  }
  return { isSetUp, findings };
}

/**
 * Returns the rules with the election timeouts that the stage chooses. Favoured nodes get the shortest timeout that the
 * options allow, and the others get the longest. For null, the original rule applies.
 */
function chooseElectionTimeouts(
  rules: unknown,
  isFavoured: (node: NodeName) => boolean | null,
): unknown {
  const tables = rules as { readonly raft?: RaftRules };
  const original = tables.raft;
  if (original === undefined) return rules;
  const electionTimeoutUs: RaftRules["electionTimeoutUs"] = (raft) => {
    const favoured = isFavoured(raft.id);
    if (favoured === null) return original.electionTimeoutUs(raft);
    const { electionTimeoutMinMs, electionTimeoutMaxMs } = raft.options;
    return (favoured ? electionTimeoutMinMs : electionTimeoutMaxMs) * 1000;
  };
  return { ...tables, raft: { ...original, electionTimeoutUs } };
}

/** Heals the cluster. Returns what failed to recover in time, or null. */
function findStuck(stage: ReproCluster): string | null {
  stage.heal();
  const isWritable = (): boolean => {
    const leader = stage.leaderNow();
    if (leader === null) return false;
    const call = stage.append(leader, 500);
    stage.until(() => call.completion !== null, 1000);
    return call.completion?.type === "ok";
  };
  let isUp = false;
  for (let waitedMs = 0; waitedMs < recoverWithinMs && !isUp; waitedMs += 500) {
    stage.run(500);
    isUp = isWritable();
  }
  if (!isUp) return "no write was acknowledged after all faults were healed";
  const call = stage.read(stage.leaderNow() ?? "n1");
  stage.until(() => call.completion !== null, 2000);
  const last = Math.max(...stage.remaining().map((node) => stage.lastApplied(node)));
  const behind = (): NodeName | undefined =>
    stage.remaining().find((node) => stage.lastApplied(node) < last);
  if (stage.until(() => behind() === undefined, recoverWithinMs)) return null;
  return `${behind()} did not catch up after all faults were healed`;
}
