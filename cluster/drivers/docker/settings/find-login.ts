import type { AuthConfig, RegistryConfig } from "dockerode";
import { readDockerConfig } from "./docker-config.ts";

/** What Docker Hub is called among the log-ins. */
const dockerHub = "https://index.docker.io/v1/";
/** Said by every `docker-credential-NAME` for a registry that nobody has logged in to. */
const notFound = /credentials not found/;
const helperWithinMs = 10_000;

/**
 * The user's log-in to the registry of an image, from `docker login`; null when there is none. `tell`
 * hears why one could not be had: the image may be public all the same.
 */
export function findLogin(image: string, tell: (line: string) => void): Promise<AuthConfig | null> {
  return loginTo(registryOf(image), tell);
}

/** All of the user's credentials, by registry. A build needs them because its `FROM` lines may name any registry. */
export async function findLogins(tell: (line: string) => void): Promise<RegistryConfig> {
  // `docker login` lists a registry under `auths` even when a helper stores the password.
  const { auths = {}, credHelpers = {} } = readDockerConfig();
  const logins = Object.keys({ ...auths, ...credHelpers }).map(async (registry) => {
    const login = await loginTo(registry, tell);
    return login === null ? [] : [[registry, login]];
  });
  return Object.fromEntries((await Promise.all(logins)).flat());
}

async function loginTo(registry: string, tell: (line: string) => void): Promise<AuthConfig | null> {
  const { auths = {}, credsStore, credHelpers = {} } = readDockerConfig();
  const helper = credHelpers[registry] ?? credsStore;
  if (helper) return askHelper(`docker-credential-${helper}`, registry, tell);
  const stored = Object.entries(auths).find(([name]) => hostOf(name) === hostOf(registry))?.[1];
  if (stored?.identitytoken) return withToken(registry, stored.identitytoken);
  if (!stored?.auth) return null;
  const [username = "", ...password] = Buffer.from(stored.auth, "base64").toString().split(":");
  return { serveraddress: registry, username, password: password.join(":") };
}

/** What stands before the first slash, if it can be a host: else the image is Docker Hub's. */
function registryOf(image: string): string {
  const [first = "", ...rest] = image.split("/");
  const isHost = rest.length > 0 && (/[.:]/.test(first) || first === "localhost");
  return isHost && !/^(?:index\.)?docker\.io$/.test(first) ? first : dockerHub;
}

/** Older log-ins are kept under addresses: `https://registry.example/v1/`. */
function hostOf(registry: string): string {
  return registry.replace(/^https?:\/\//, "").replace(/\/.*$/, "");
}

async function askHelper(
  program: string,
  registry: string,
  tell: (line: string) => void,
): Promise<AuthConfig | null> {
  try {
    const { execa } = await import("execa");
    const { stdout } = await execa(program, ["get"], { input: registry, timeout: helperWithinMs });
    const { Username: username, Secret: secret } = JSON.parse(stdout);
    if (username === "<token>") return withToken(registry, secret);
    return { serveraddress: registry, username, password: secret };
  } catch (error) {
    const { stdout = "", message } = error as Error & { readonly stdout?: string };
    // Never what it printed: that may hold a password.
    const [reason] = message.split("\n");
    if (!notFound.test(stdout)) tell(`no log-in for ${registry}: ${reason}`);
    return null;
  }
}

/** The engine's API knows this field, dockerode's types do not. */
function withToken(serveraddress: string, identitytoken: string): AuthConfig {
  const login = { serveraddress, identitytoken, username: "", password: "" };
  return login;
}
