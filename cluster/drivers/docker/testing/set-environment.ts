import type { Test } from "tap";

const ofDocker =
  /^(?:DOCKER_(?:HOST|CONTEXT|CONFIG|TLS|TLS_VERIFY|CERT_PATH)|(?:HTTP|HTTPS|FTP|NO|ALL)_PROXY)$/i;

/** Sets these variables, and clears all others that configure Docker, until the test ends. */
export function setEnvironment(t: Test, variables: Readonly<Record<string, string>>): void {
  const others = Object.entries(process.env).filter(([name]) => !ofDocker.test(name));
  t.intercept(process, "env", { value: { ...Object.fromEntries(others), ...variables } });
}
