import { basename } from "node:path";
import type { Command } from "commander";
import { tryEngine } from "../../drivers/docker/engine/engine.ts";
import { findLeftovers } from "../../drivers/docker/engine/remove-leftovers.ts";
import { findLeftovers as findNamespaces } from "../../drivers/kubernetes/leftovers.ts";
import type { Leftover } from "../../drivers/leftover.ts";
import { findWorkspaces } from "../../drivers/process/workspace.ts";
import { ClusterError, InputError } from "../../interfaces/errors.ts";
import { contextFlag, parseAccess } from "../kubernetes-access.ts";
import { visible } from "../terminal/output.ts";

type CleanFlags = { readonly kept?: boolean; readonly context?: string };

const help = `
Without a name, removes the leftovers of killed runs. Every run also does this when it starts.
A cluster from \`run --keep\` is removed only by its name or with \`--kept\`.
With --context, cleans that Kubernetes cluster instead of this machine.

Example:
  whitewater clean quickstart-7-20261122-105348`;

export function declareClean(command: Command): void {
  command
    .argument("[run]", "the name or the folder of a run")
    .option("--kept", "also remove all clusters that `run --keep` left running")
    .option(...contextFlag)
    .addHelpText("after", help)
    .action(clean);
}

async function clean(name: string | undefined, flags: CleanFlags): Promise<void> {
  const { found, noEngine } = await findAll(flags);
  if (name === undefined) {
    if (noEngine !== null) say(`skipped containers: ${noEngine}`);
    await removeAll(found, flags);
    return;
  }
  const run = basename(name);
  const ofRun = found.filter((left) => left.run === run);
  if (ofRun.length === 0 && noEngine !== null) {
    throw new ClusterError(
      "E_DOCKER_UNAVAILABLE",
      `cannot check for containers of ${run}: ${noEngine}`,
    );
  }
  if (ofRun.length === 0) say(`nothing to remove for ${run}`);
  for (const left of ofRun) await remove(left);
}

async function findAll(flags: CleanFlags): Promise<{ found: Leftover[]; noEngine: string | null }> {
  const access = parseAccess(flags);
  if (access) return { found: await findNamespaces(access.context), noEngine: null };
  const [engine, local] = await Promise.all([tryEngine(), findWorkspaces()]);
  if (typeof engine === "string") return { found: local, noEngine: engine };
  return { found: [...(await findLeftovers(engine)), ...local], noEngine: null };
}

async function removeAll(found: readonly Leftover[], { kept, context }: CleanFlags): Promise<void> {
  const isOver = ({ state }: Leftover): boolean =>
    state === "gone" || (state === "kept" && kept === true);
  const over = found.filter(isOver);
  if (over.length === 0) say("nothing to remove");
  for (const left of over) await remove(left);
  for (const { run, state } of found) {
    if (state === "kept" && kept !== true) say(`left running: ${run}`);
    // Machines share a Kubernetes cluster, and cannot see each other's processes.
    if (state === "undecidable" && context)
      say(`may be running on another machine: ${run}. To remove it, pass its name`);
  }
}

async function remove({ run, state, pid, remove }: Leftover): Promise<void> {
  if (state === "alive") {
    throw new InputError(`${run} is still running. Stop it with Ctrl-C, or with \`kill ${pid}\``);
  }
  const errors = await remove();
  if (errors.length === 0) say(`removed ${run}`);
  else throw new ClusterError("E_DOCKER", `cannot remove all of ${run}: ${errors.join("; ")}`);
}

function say(line: string): void {
  process.stdout.write(`${visible(line)}\n`);
}
