import type { AuthConfig, RegistryConfig } from "dockerode";
import { scaled } from "../../../interfaces/utilities/timeout-scale.ts";
import { readDockerConfig } from "./docker-config.ts";

/** The key for Docker Hub in the stored credentials. */
const dockerHub = "https://index.docker.io/v1/";
/** Every `docker-credential-NAME` prints this for a registry without stored credentials. */
const notFound = /credentials not found/;
const helperWithinMs = scaled(10_000);

/**
 * The user's `docker login` credentials for an image's registry, or null. A failure to get them only goes to `onProblem`, because
 * the image may be public.
 */
export function findLogin(
  image: string,
  onProblem: (line: string) => void,
): Promise<AuthConfig | null> {
  return loginTo(registryOf(image), onProblem);
}

/** All of the user's credentials, by registry. A build needs them because its `FROM` lines may name any registry. */
export async function findLogins(onProblem: (line: string) => void): Promise<RegistryConfig> {
  // `docker login` lists a registry under `auths` even when a helper stores the password.
  const { auths = {}, credHelpers = {} } = readDockerConfig();
  const logins = Object.keys({ ...auths, ...credHelpers }).map(async (registry) => {
    const login = await loginTo(registry, onProblem);
    return login === null ? [] : [[registry, login]];
  });
  return Object.fromEntries((await Promise.all(logins)).flat());
}

async function loginTo(
  registry: string,
  onProblem: (line: string) => void,
): Promise<AuthConfig | null> {
  const { auths = {}, credsStore, credHelpers = {} } = readDockerConfig();
  const helper = credHelpers[registry] ?? credsStore;
  if (helper) return queryHelper(`docker-credential-${helper}`, registry, onProblem);
  const stored = Object.entries(auths).find(([name]) => hostOf(name) === hostOf(registry))?.[1];
  if (stored?.identitytoken) return withToken(registry, stored.identitytoken);
  if (!stored?.auth) return null;
  const [username = "", ...password] = Buffer.from(stored.auth, "base64").toString().split(":");
  return { serveraddress: registry, username, password: password.join(":") };
}

/** The part before the first slash, if it can be a host. Otherwise the registry is Docker Hub. */
function registryOf(image: string): string {
  const [first = "", ...rest] = image.split("/");
  const isHost = rest.length > 0 && (/[.:]/.test(first) || first === "localhost");
  return isHost && !/^(?:index\.)?docker\.io$/.test(first) ? first : dockerHub;
}

/** Older credentials are stored under URLs, such as `https://registry.example/v1/`. */
function hostOf(registry: string): string {
  return registry.replace(/^https?:\/\//, "").replace(/\/.*$/, "");
}

async function queryHelper(
  program: string,
  registry: string,
  onProblem: (line: string) => void,
): Promise<AuthConfig | null> {
  try {
    const { execa } = await import("execa");
    const { stdout } = await execa(program, ["get"], { input: registry, timeout: helperWithinMs });
    const { Username: username, Secret: secret } = JSON.parse(stdout);
    if (username === "<token>") return withToken(registry, secret);
    return { serveraddress: registry, username, password: secret };
  } catch (error) {
    const { stdout = "", message } = error as Error & { readonly stdout?: string };
    // Never include the helper's output, which may contain a password.
    const reason =
      error instanceof SyntaxError ? `${program} printed no JSON` : message.split("\n")[0];
    if (!notFound.test(stdout)) onProblem(`cannot get the credentials for ${registry}: ${reason}`);
    return null;
  }
}

/** The engine's API knows this field, dockerode's types do not. */
function withToken(serveraddress: string, identitytoken: string): AuthConfig {
  const login = { serveraddress, identitytoken, username: "", password: "" };
  return login;
}
