import { chmodSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { models } from "porcupine-ts";
import type { Test } from "tap";
import type { KubernetesPlan } from "../../interfaces/kubernetes.ts";
import type { Variant } from "../../interfaces/variants.ts";
import { readSystem } from "../read-system.ts";
import type { SystemFile } from "../system-file.ts";

export function workload(
  kind: string,
  name: string,
  replicas = 1,
  container = "image: app",
): string {
  return `---
apiVersion: apps/v1
kind: ${kind}
metadata: { name: ${name} }
spec:
  replicas: ${replicas}
  selector: { matchLabels: { app: ${name} } }
  template:
    metadata: { labels: { app: ${name}, team: shop } }
    spec: { containers: [{ name: main, ${container} }] }
`;
}

export function service(name: string, selector: string, ports: string): string {
  return `---\napiVersion: v1\nkind: Service\nmetadata: { name: ${name} }\nspec: { selector: { ${selector} }, ports: [${ports}] }\n`;
}

export function readPods(
  folder: string,
  variant?: Variant,
): SystemFile & { deployment: KubernetesPlan } {
  const known = new Map(Object.entries(models));
  const system = readSystem(join(folder, "system.yaml"), known, undefined, undefined, variant);
  return { ...system, deployment: system.deployment as KubernetesPlan };
}

/** Puts a `helm` on PATH that prints `rendered` in the folder, and notes its last call in `call`. */
export function fakeHelm(t: Test, folder: string, program = "helm"): void {
  const script = `#!/bin/sh\ncd "$(dirname "$0")"\n{ echo "$KUBECONFIG $*"; cat; } > call\ncat rendered\n`;
  writeFileSync(join(folder, program), script);
  chmodSync(join(folder, program), 0o755);
  const { PATH } = process.env;
  process.env["PATH"] = `${folder}${delimiter}${PATH}`;
  t.teardown(() => Object.assign(process.env, { PATH }));
}
