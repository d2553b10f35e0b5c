import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { TestAccess } from "../../testing/kubernetes/test-cluster.ts";
import { migratingProgram, migratingSystem } from "../../testing/migrating-application.ts";
import { check, runAndPrint } from "./requirements.ts";

const settings = `kubernetes: { manifests: [./objects.yaml] }
timeouts: { start: 120s, drain: 1s }
`;

/** Interrupts a migration in an init container, and one in the service's own container. */
export async function checkStarts(
  folder: string,
  { context, agentImage }: TestAccess,
): Promise<void> {
  for (const [bug, hasInit, expected] of [
    ["marked-early", true, "invalid"],
    ["none", false, "valid"],
  ] as const) {
    const path = (name: string) => join(folder, bug, name);
    await mkdir(path(""), { recursive: true });
    await writeFile(path("system.yaml"), migratingSystem + settings);
    await writeFile(path("objects.yaml"), manifests(bug, hasInit, agentImage));
    const { verdict } = await runAndPrint(bug, [
      ...["explore", path("system.yaml"), "--only", "start:api", "--out", path("run")],
      ...["--context", context, "--allow", "agent", "--agent-image", agentImage],
    ]);
    check(`the migration with the bug "${bug}" is ${expected}`, verdict === expected);
  }
}

function manifests(bug: string, hasInit: boolean, image: string): string {
  const running = (name: string, code: string, ...args: string[]) => ({
    name,
    image,
    command: ["node", "--input-type=module", "-e", code, ...args],
  });
  const acting = (...roles: string[]) =>
    running(roles.join("-"), migratingProgram(bug), "main", ...roles);
  const waiting = running(
    "wait",
    'while (!(await fetch("http://db").catch(() => new Promise((go) => setTimeout(go, 500)))));',
  );
  const objects = [
    ...service("db", acting("db"), []),
    ...(hasInit
      ? service("api", acting("api"), [waiting, acting("migrate")])
      : service("api", acting("migrate", "api"), [waiting])),
  ];
  return objects.map((one) => JSON.stringify(one)).join("\n---\n");
}

function service(name: string, container: object, initContainers: readonly object[]): object[] {
  const [metadata, labels] = [{ name }, { app: name }];
  const readinessProbe = { tcpSocket: { port: 80 }, periodSeconds: 1 };
  const containers = [{ ...container, ports: [{ containerPort: 80 }], readinessProbe }];
  const template = {
    metadata: { labels },
    spec: { initContainers, containers, terminationGracePeriodSeconds: 1 },
  };
  return [
    {
      apiVersion: "v1",
      kind: "Service",
      metadata,
      spec: { selector: labels, ports: [{ port: 80 }] },
    },
    {
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata,
      spec: { selector: { matchLabels: labels }, template },
    },
  ];
}
