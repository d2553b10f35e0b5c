import { randomBytes } from "node:crypto";
import type { Capability, Driver } from "../../interfaces/control.ts";
import { interruptible } from "../../interfaces/errors.ts";
import { defaultAgentImage, type KubernetesAccess } from "../../interfaces/kubernetes.ts";
import { scaled } from "../../interfaces/utilities/timeout-scale.ts";
import { supportedArchitectures } from "../agent/processors.ts";
import { bootCluster } from "../real-cluster.ts";
import { agentPod } from "./agents/start-agents.ts";
import { kubernetesError, openKubectl } from "./api/kubectl.ts";
import { deleteNamespace } from "./api/namespace.ts";
import { bootPods } from "./boot-pods.ts";
import { openNamespace } from "./run-namespace.ts";

const ofApi: readonly Capability[] = ["replace-pod", "lose-messages", "exec"];
const ofAgents: readonly Capability[] = [
  "kill",
  "pause",
  "clock",
  "cut",
  "cut-api",
  "shape-links",
  "reset-links",
  "calls",
  "named-calls",
];

const notAllowed =
  "it needs the agent, which is root on the Kubernetes nodes. Allow it with --allow agent";

/** Runs a system from its manifests, in a namespace of its own. `whyNoAgent` limits it to the faults that the API offers. */
export function kubernetesDriver(
  access: KubernetesAccess,
  whyNoAgent: string | null = access.allow.includes("agent") ? null : notAllowed,
  hasClocks = true,
): Driver {
  const image = access.agentImage ?? defaultAgentImage;
  const missing = new Map(whyNoAgent === null ? [] : ofAgents.map((one) => [one, whyNoAgent]));
  if (!hasClocks) missing.set("clock", "it needs a cluster whose nodes are all x86-64 or arm64");
  const capabilities = new Set([...ofApi, ...ofAgents].filter((one) => !missing.has(one)));
  const usesAgents = (needs: ReadonlySet<string>): boolean =>
    whyNoAgent === null && ofAgents.some((one) => needs.has(one));
  return {
    name: "kubernetes",
    hasContainers: true,
    supports: ({ kind }) => kind === "kubernetes",
    capabilities,
    missing,
    async unavailable() {
      const kubectl = openKubectl(access.context, "default");
      const { code, stderr } = await kubectl.attempt(["get", "--raw=/api"], {
        withinMs: scaled(20_000),
      });
      return code === 0
        ? null
        : stderr.trim().split("\n").at(-1) || "the API server does not respond";
    },
    onThisMachine: (needs, { signal }) =>
      interruptible(signal, "while checking whether the cluster admits the agent", async () =>
        kubernetesDriver(
          access,
          usesAgents(needs) ? await whyNotAdmitted(access.context, image) : whyNoAgent,
          !needs.has("clock") || !(await hasOtherArchitecture(access.context)),
        ),
      ),
    boot: (boot) =>
      bootCluster(
        boot,
        (creation) =>
          bootPods(
            boot,
            { ...access, image, capabilities, usesAgents: usesAgents(boot.needs) },
            creation,
          ),
        (error) => error,
      ),
  };
}

/** False for a user who may not list the nodes, because nearly all clusters have a supported architecture. */
async function hasOtherArchitecture(context: string): Promise<boolean> {
  const selector = `kubernetes.io/arch notin (${supportedArchitectures.join(",")})`;
  const others = ["get", "nodes", `--selector=${selector}`, "--output=name"];
  return (await openKubectl(context, "default").attempt(others)).stdout !== "";
}

/** Admission depends on the namespace, so even a dry run needs one. */
async function whyNotAdmitted(context: string, image: string): Promise<string | null> {
  const boot = randomBytes(4).toString("hex");
  try {
    const { kubectl, uid } = await openNamespace(context, "agents", {
      boot,
      run: "admission-check",
    });
    const input = JSON.stringify(agentPod(image));
    await kubectl
      .run(["create", "--dry-run=server", "--filename=-"], { input })
      .finally(() => deleteNamespace(kubectl, uid));
    return null;
  } catch (error) {
    const { message } = error as Error;
    const [, reason] = /(?:is forbidden|denied (?:the )?request): (.*)/s.exec(message) ?? [];
    // A failure that no policy caused must not weaken the test.
    if (reason === undefined || /service ?account.* not found/.test(reason))
      throw kubernetesError(message);
    return `it needs the agent, which the cluster does not admit: ${reason.replace(/\s+/g, " ")}`;
  }
}
