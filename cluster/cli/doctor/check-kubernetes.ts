import { execa } from "execa";
import { deniedNamespaceVerbs, tryAgent } from "../../drivers/kubernetes/diagnose.ts";
import type { BootOptions } from "../../interfaces/control.ts";
import { interruptible } from "../../interfaces/errors.ts";
import type { KubernetesAccess } from "../../interfaces/kubernetes.ts";
import { loadKubernetesDriver } from "../choose-driver.ts";
import { agentAdvice } from "../kubernetes-access.ts";

/** One line of the output of `doctor`. */
export type Finding = {
  readonly name: string;
  readonly works: boolean;
  readonly found: string;
  /** Null if no action is needed. */
  readonly advice: string | null;
  /** Some runs work without it, so it does not decide the exit code. */
  readonly isOptional?: boolean;
};

/** Stops at the first problem that would make the later checks fail too. */
export async function checkKubernetes(
  access: KubernetesAccess,
  progress: Pick<BootOptions, "signal" | "onProgress">,
): Promise<Finding[]> {
  const findings: Finding[] = [];
  const add = (name: string, found: string, advice: string | null = null, isOptional = false) => {
    findings.push({ name, works: advice === null, found, advice, isOptional });
    return findings;
  };
  const helm = await execa("helm", ["version", "--short"], { reject: false, timeout: 20_000 });
  if (helm.failed) add("helm", "`helm version` failed", "Install Helm to test a chart.", true);
  else add("helm", helm.stdout);

  const driver = await loadKubernetesDriver(access);
  const reason = await driver.unavailable();
  if (reason !== null) return add("cluster", reason, "Check that kubectl works with this context.");
  add("cluster", `kubectl reaches the context ${access.context}`);

  const denied = (await deniedNamespaceVerbs(access.context)).join(" or ");
  if (denied !== "")
    return add(
      "namespaces",
      `you may not ${denied} them`,
      "Each run needs its own namespace. Ask the cluster's administrator.",
    );
  add("namespaces", "you may create, list and delete them");

  if (!access.allow.includes("agent")) return add("agent", "not allowed", agentAdvice, true);
  const refusal = (await driver.onThisMachine?.(driver.capabilities, progress))?.missing?.get(
    "kill",
  );
  if (refusal !== undefined)
    return add("agent", refusal, "Runs on this cluster use only the faults that need no agent.");
  const { signal, onProgress } = progress;
  onProgress("starting an agent");
  const failure = await interruptible(signal, "while starting an agent", () =>
    tryAgent(access, signal),
  );
  if (failure === null) return add("agent", "the cluster admits it, and it starts");
  return add(
    "agent",
    failure,
    "`whitewater init agent` writes the Dockerfile of a complete image.",
  );
}
