import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { ClusterError } from "../../../interfaces/errors.ts";
import { configFolder, readDockerConfig, readIfThere, readJson } from "./docker-config.ts";

/** Where an engine listens. */
export type Endpoint = {
  /** `unix://PATH`, `npipe://PATH`, `tcp://HOST:PORT` or `ssh://USER@HOST`. */
  readonly address: string;
  /** The setting that selected this endpoint; empty for the local default. */
  readonly namedBy: string;
  /** The Docker context that it comes from, unless that is the default one. */
  readonly context?: string;
  /** Null for an unencrypted or SSH connection. */
  readonly tls: Tls | null;
};

type Tls = {
  readonly ca?: Buffer;
  readonly cert?: Buffer;
  readonly key?: Buffer;
  readonly rejectUnauthorized: boolean;
};

/** A file in which the `docker` command keeps a context. */
type ContextFile = {
  readonly Endpoints?: {
    readonly docker?: { readonly Host?: string; readonly SkipTLSVerify?: boolean };
  };
};

/**
 * The engine that the `docker` command would use. In order of precedence: `DOCKER_HOST`, `DOCKER_CONTEXT`, the current context
 * in `config.json`, the local engine. Throws `E_DOCKER_UNAVAILABLE` if the context does not exist.
 */
export function findEndpoint(): Endpoint {
  const { DOCKER_HOST: host, DOCKER_CONTEXT: named } = process.env;
  if (host) return endpointOfHost(host);
  if (named) return endpointOfContext(named, "DOCKER_CONTEXT");
  const current = readDockerConfig().currentContext;
  return endpointOfContext(current || "default", join(configFolder(), "config.json"));
}

function endpointOfHost(host: string): Endpoint {
  const address = host.includes("://") ? host : `tcp://${host}`;
  const { DOCKER_TLS_VERIFY: verify, DOCKER_TLS: encrypt, DOCKER_CERT_PATH: folder } = process.env;
  const isPortOfTls = address.endsWith(":2376");
  const isEncrypted = address.startsWith("tcp:") && Boolean(verify || encrypt || isPortOfTls);
  const rejectUnauthorized = Boolean(verify || !encrypt);
  const tls = isEncrypted ? readTls(folder || configFolder(), rejectUnauthorized) : null;
  return { address, namedBy: "DOCKER_HOST", tls };
}

function endpointOfContext(name: string, namedBy: string): Endpoint {
  if (name === "default") return { address: localAddress(), namedBy: "", tls: null };
  const id = createHash("sha256").update(name).digest("hex");
  const contexts = join(configFolder(), "contexts");
  const context: ContextFile | null = readJson(join(contexts, "meta", id, "meta.json"));
  const { Host: address, SkipTLSVerify: isUnverified = false } = context?.Endpoints?.docker ?? {};
  if (!address) {
    throw new ClusterError(
      "E_DOCKER_UNAVAILABLE",
      `the Docker context "${name}" from ${namedBy} does not exist. Run "docker context ls" to list the contexts`,
    );
  }
  const tls = readTls(join(contexts, "tls", id, "docker"), !isUnverified);
  const isEncrypted = address.startsWith("tcp:") && (isUnverified || Object.keys(tls).length > 1);
  return {
    address,
    namedBy: `Docker context ${name}`,
    context: name,
    tls: isEncrypted ? tls : null,
  };
}

function readTls(folder: string, rejectUnauthorized: boolean): Tls {
  const files = ["ca", "cert", "key"].map((name) => [
    name,
    readIfThere(join(folder, `${name}.pem`)),
  ]);
  return { ...Object.fromEntries(files.filter(([, bytes]) => bytes !== null)), rejectUnauthorized };
}

function localAddress(): string {
  if (process.platform === "win32") return "npipe:////./pipe/docker_engine";
  const ofMachine = "/var/run/docker.sock";
  const ofDesktop = join(homedir(), ".docker", "run", "docker.sock");
  return `unix://${!existsSync(ofMachine) && existsSync(ofDesktop) ? ofDesktop : ofMachine}`;
}

/** The host name of a remote engine; null for a local one. */
export function remoteHost({ address }: Endpoint): string | null {
  if (/^(?:unix|npipe):/.test(address)) return null;
  const { hostname } = new URL(address);
  const isLoopback = /^(?:localhost|127(?:\.\d+){3}|\[::1\])$/.test(hostname);
  return isLoopback ? null : hostname;
}
