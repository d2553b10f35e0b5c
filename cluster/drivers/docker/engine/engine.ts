import type { Agent as HttpAgent } from "node:http";
import { Agent } from "node:https";
import Docker from "dockerode";
import { ClusterError } from "../../../interfaces/errors.ts";
import { scaled } from "../../../interfaces/utilities/timeout-scale.ts";
import { type Endpoint, findEndpoint } from "../settings/find-endpoint.ts";
import { createSshAgent } from "../settings/ssh-agent.ts";
import { reasonOf } from "./engine-error.ts";
import { limitHeavyCalls } from "./limit-heavy-calls.ts";
import { noticeSilence, type Patience, type WhileAnswering } from "./notice-silence.ts";

export type Engine = Docker & {
  readonly endpoint: Endpoint;
  /** Guards work that depends on the engine but is not an API call. */
  readonly whileAnswering: WhileAnswering;
};

/**
 * The engine that the `docker` command would use. Connects on the first call. A call fails once the engine stops responding to
 * pings. Throws `E_DOCKER_UNAVAILABLE` if the user's settings name no engine.
 */
export function openEngine(patience?: Patience): Engine {
  const endpoint = findEndpoint();
  const docker = new Docker(connectionTo(endpoint));
  const whileAnswering = noticeSilence(docker, endpoint.address, patience);
  // After noticeSilence, so that the time in the queue does not count against a call.
  limitHeavyCalls(docker);
  return Object.assign(docker, { endpoint, whileAnswering });
}

type Connection = Docker.DockerOptions & { readonly agent?: HttpAgent };

function connectionTo({ address, tls }: Endpoint): Connection {
  const local = /^(?:unix|npipe):\/\/(?<socketPath>.+)$/.exec(address)?.groups?.["socketPath"];
  if (local !== undefined) return { socketPath: local };
  const { protocol, hostname: host, port } = new URL(address);
  if (protocol === "ssh:") return { host, protocol: "http", agent: createSshAgent(address) };
  if (tls === null) return { host, port: port || 2375, protocol: "http" };
  return { host, port: port || 2376, protocol: "https", agent: new Agent(tls) };
}

export async function isPodman(engine: Engine): Promise<boolean> {
  const { Components: components = [] } = await engine.version();
  return components.some(({ Name }) => /podman/i.test(Name));
}

const answerWithinMs = scaled(10_000);

/** The engine once it has responded, or a description of what was tried and why it failed. */
export async function tryEngine(): Promise<Engine | string> {
  const signal = AbortSignal.timeout(answerWithinMs);
  let where = "";
  try {
    const engine = openEngine();
    const { address, namedBy } = engine.endpoint;
    where = namedBy === "" ? address : `${address} (${namedBy})`;
    await engine.listContainers({ limit: 1, abortSignal: signal });
    return engine;
  } catch (error) {
    if (error instanceof ClusterError) return error.message;
    const reason = signal.aborted
      ? `no response within ${answerWithinMs / 1000} s`
      : reasonOf(error);
    return `Docker is not available at ${where} (${reason})`;
  }
}

/** Null if Docker is available. Otherwise a description of what was tried and why it failed. */
export async function unavailable(): Promise<string | null> {
  const tried = await tryEngine();
  return typeof tried === "string" ? tried : null;
}

/** An engine that has just responded. Throws E_DOCKER_UNAVAILABLE. */
export async function requireEngine(): Promise<Engine> {
  const tried = await tryEngine();
  if (typeof tried !== "string") return tried;
  throw new ClusterError(
    "E_DOCKER_UNAVAILABLE",
    `${tried}. Start Docker, set DOCKER_HOST to another daemon, or use --driver process`,
  );
}
