import { readFileSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { ClusterError } from "../../../interfaces/errors.ts";

/** The relevant fields of the `docker` command's `config.json`. */
export type DockerConfig = {
  readonly currentContext?: string;
  /** By registry, as `docker login` writes it. */
  readonly auths?: Readonly<Record<string, StoredLogin>>;
  /** Names the program `docker-credential-NAME` that stores the credentials for all registries. */
  readonly credsStore?: string;
  /** The same for individual registries. */
  readonly credHelpers?: Readonly<Record<string, string>>;
  /** Proxy settings for containers, keyed by the engine's address or `default`. */
  readonly proxies?: Readonly<Record<string, Readonly<Record<string, string>>>>;
};

type StoredLogin = {
  /** `USER:PASSWORD` in base64. */
  readonly auth?: string;
  readonly identitytoken?: string;
};

/** The `docker` command's configuration folder. */
export function configFolder(): string {
  return process.env["DOCKER_CONFIG"] || join(homedir(), ".docker");
}

/** Empty when there is no file. Throws `E_DOCKER_UNAVAILABLE` when it cannot be read. */
export function readDockerConfig(): DockerConfig {
  return (readJson(join(configFolder(), "config.json")) ?? {}) as DockerConfig;
}

/** Null when there is no such file. Throws `E_DOCKER_UNAVAILABLE` when it cannot be read. */
export function readJson(file: string): object | null {
  const text = readIfThere(file);
  if (text === null) return null;
  try {
    const value: unknown = JSON.parse(text.toString("utf8"));
    if (typeof value === "object" && value !== null) return value;
    throw new Error("expected an object");
  } catch (cause) {
    const message = `the Docker configuration file ${file} is not valid JSON: ${(cause as Error).message}`;
    throw new ClusterError("E_DOCKER_UNAVAILABLE", message, {}, { cause });
  }
}

export function readIfThere(file: string): Buffer | null {
  try {
    return readFileSync(file);
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code === "ENOENT") return null;
    const message = `cannot read ${file}: ${(cause as Error).message}`;
    throw new ClusterError("E_DOCKER_UNAVAILABLE", message, {}, { cause });
  }
}
