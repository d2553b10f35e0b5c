import type { Path } from "../../../workloads/src/yaml/diagnostic.ts";
import { type Mapping, mappingIn } from "../../../workloads/src/yaml/yaml-source.ts";
import type { SidecarContainer } from "../../interfaces/container.ts";
import type { ComposeSource } from "./compose-source.ts";

export type Restart = {
  readonly when: "never" | "on-failure" | "always";
  /** `on-failure:3` limits the attempts. */
  readonly attemptsMax?: number;
  /** Where the policy is written; null if the service has none. */
  readonly path: Path | null;
};

type Service = { readonly name: string; readonly restart: Restart };

const policies: ReadonlyMap<string, Restart["when"]> = new Map([
  ...["no", "false", "none", ""].map((name) => [name, "never"] as const),
  ...["always", "unless-stopped", "any"].map((name) => [name, "always"] as const),
  ["on-failure", "on-failure"],
]);

/** `deploy.restart_policy` takes precedence over `restart`. */
export function restartOf(
  source: ComposeSource,
  written: Mapping,
  service: Path,
  isApplication: boolean,
): Restart {
  const { restart_policy: policy } = mappingIn(written["deploy"]);
  if (policy === undefined && written["restart"] === undefined)
    return { when: "never", path: null };
  const path = [...service, ...(policy === undefined ? ["restart"] : ["deploy", "restart_policy"])];
  const text =
    policy === undefined ? written["restart"] : (mappingIn(policy)["condition"] ?? "any");
  source.noteOtherKeys(path, ["condition", ...(isApplication ? ["max_attempts"] : [])]);
  const [name = "", attempts = mappingIn(policy)["max_attempts"]] = String(text).split(":");
  const when = policies.get(name);
  if (when === undefined) {
    const expected =
      policy === undefined ? "no, always, unless-stopped or on-failure" : "none, any or on-failure";
    source.refuse(path, `${path.at(-1)}: expected ${expected}, got ${text}`);
  }
  return {
    when: when ?? "never",
    path,
    ...(Number(attempts) > 0 && { attemptsMax: Number(attempts) }),
  };
}

/** A run has one policy for all nodes: it restarts them after any exit, or never. */
export function areNodesRestarted(source: ComposeSource, nodes: readonly Service[]): boolean {
  const isRestarted = nodes.some(({ restart }) => restart.when !== "never");
  for (const { name, restart } of nodes) {
    const path = restart.path ?? ["services", name];
    if (restart.when === "on-failure") {
      source.note(path, "on-failure: Whitewater restarts a node after any exit, without a limit");
    } else if (restart.when === "never" && isRestarted) {
      source.note(
        path,
        `${name} is restarted when it exits, because another node has a restart policy`,
      );
    }
  }
  return isRestarted;
}

/** A step that forms the cluster fails until the nodes respond, so a side service is always retried. */
export function sideRestarts(
  source: ComposeSource,
  service: Service,
): SidecarContainer["restarts"] {
  const { when, path, attemptsMax } = service.restart;
  if (path !== null && (when === "never" || attemptsMax)) {
    const message = `${path.at(-1)}: Whitewater retries a service that is not a node until it exits with code 0`;
    source.note(path, message);
  }
  return when === "always" ? "always" : "on-failure";
}
