import type { Command } from "commander";
import { driverTraits } from "../../reports/drivers.ts";
import type { ClusterAccess, RunResult } from "../../reports/result.ts";
import { agentWarning, sharedAccess } from "../../reports/wording/access.ts";
import { InputError } from "../interfaces/errors.ts";
import {
  defaultAgentImage,
  type KubernetesAccess,
  type Permission,
  permissions,
} from "../interfaces/kubernetes.ts";
import { isTrustedRun } from "../systems/archive/trusted-runs.ts";

/** As the user typed them. No file and no stored run may supply them. */
export type AccessFlags = {
  readonly context?: string | undefined;
  readonly allow?: readonly string[] | undefined;
  readonly agentImage?: string | undefined;
};

export const contextFlag = [
  "--context <name>",
  "the kubeconfig context of a Kubernetes test cluster; the current context is never used",
] as const;

export const agentAdvice: string = `${agentWarning} To allow it, pass --allow agent.`;

export function addAccessFlags(command: Command): void {
  command
    .option(...contextFlag)
    .option(
      "--allow <permissions>",
      `what is allowed on Kubernetes, separated by commas: ${permissions.join(", ")}; the agent is root on the cluster's nodes`,
      (text, earlier: string[] = []) => [...earlier, ...text.split(",").map((one) => one.trim())],
    )
    .option(
      "--agent-image <name>",
      `the image of Whitewater's own pods on Kubernetes (default: WHITEWATER_AGENT_IMAGE, or ${defaultAgentImage})`,
    );
}

/** Undefined if none of the flags is given. Throws an `InputError`. */
export function parseAccess(flags: AccessFlags): KubernetesAccess | undefined {
  const { context, allow = [], agentImage = process.env["WHITEWATER_AGENT_IMAGE"] } = flags;
  if (!Array.isArray(allow) || !allow.every((one) => permissions.includes(one as Permission)))
    throw new InputError(`--allow takes a list of ${permissions.join(", ")}, got ${allow}`);
  if (context === undefined) {
    if (allow.length === 0 && flags.agentImage === undefined) return undefined;
    throw new InputError("--allow and --agent-image need --context");
  }
  // An unset shell variable gives an empty name, which kubectl reads as the current context.
  if (typeof context !== "string" || !/^[^\s-]/.test(context))
    throw new InputError(`--context takes the name of a context, got ${JSON.stringify(context)}`);
  const allowed = permissions.filter((one) => allow.includes(one));
  return { context, allow: allowed, ...(agentImage && { agentImage }) };
}

export function requireAccess(name: string, flags: AccessFlags): KubernetesAccess {
  const access = parseAccess(flags);
  if (access !== undefined) return access;
  throw new InputError(
    `${name} runs on Kubernetes. Name a test cluster with --context NAME, because Whitewater never uses the current context. \`kubectl config get-contexts\` lists the names`,
  );
}

export function refuseAccess(name: string, flags: AccessFlags): void {
  if (parseAccess(flags) === undefined) return;
  throw new InputError(`${name} does not run on Kubernetes. Remove --context and its options`);
}

/** For the printed commands of a stored run. The context of someone else's run may name a production cluster here. */
export async function shownAccess(
  runDir: string,
  { access }: RunResult,
): Promise<ClusterAccess | undefined> {
  return access && (await isTrustedRun(runDir)) ? access : sharedAccess(access);
}

/** With fewer permissions, a repeat could lack the fault that caused the failure, and report that the failure is gone. */
export function checkAccessOfRepeat(run: RunResult, flags: AccessFlags): void {
  if (!driverTraits(run.driver).needsContext) {
    refuseAccess(run.subject, flags);
    return;
  }
  const allowed: readonly string[] = requireAccess(run.subject, flags).allow;
  const used = run.access?.allow ?? [];
  if (used.every((one) => allowed.includes(one))) return;
  const warning = used.includes("agent") ? ` ${agentWarning}` : "";
  throw new InputError(`the run used --allow ${used}, so its repeats need that too.${warning}`);
}
