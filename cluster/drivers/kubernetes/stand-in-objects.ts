import { posix } from "node:path";
import {
  type KubernetesObject,
  type KubernetesPlan,
  standInLabels,
} from "../../interfaces/kubernetes.ts";
import { standInFiles } from "../../interfaces/stand-ins.ts";
import { bundleModule } from "../bundle-program.ts";

type StandIn = KubernetesPlan["standIns"][string];

/** The objects of each stand-in, which is a fake outside service. Pod Security admits them at its `restricted` level. */
export async function standInObjects(
  { standIns }: Pick<KubernetesPlan, "standIns">,
  image: string,
): Promise<KubernetesObject[]> {
  const all = Object.entries(standIns).map(([name, standIn]) => objectsOf(name, standIn, image));
  return (await Promise.all(all)).flat();
}

async function objectsOf(
  name: string,
  { port, container, services }: StandIn,
  image: string,
): Promise<KubernetesObject[]> {
  const { bundled, entrypoint } = container;
  const program = bundled && { [bundled.to]: (await bundleModule(`../${bundled.module}`)).code };
  const files = Object.entries({ ...container.files, ...program });
  const binaryData = Object.fromEntries(
    files.map(([path, bytes]) => [posix.basename(path), Buffer.from(bytes).toString("base64")]),
  );
  const labels = standInLabels(name);
  const configMap = { name: `whitewater-stand-in-${name}` };
  const server = {
    name,
    image,
    command: entrypoint,
    resources: { requests: { cpu: "100m" } },
    volumeMounts: files.map(([path]) => ({
      name: "files",
      mountPath: path,
      subPath: posix.basename(path),
    })),
    startupProbe: {
      exec: { command: ["test", "-e", standInFiles.ready] },
      periodSeconds: 1,
      failureThreshold: 300,
    },
    securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"] } },
  };
  const spec = {
    containers: [server],
    volumes: [{ name: "files", configMap }],
    automountServiceAccountToken: false,
    terminationGracePeriodSeconds: 1,
    securityContext: {
      runAsNonRoot: true,
      runAsUser: 65_534,
      seccompProfile: { type: "RuntimeDefault" },
      ...(port < 1024 && {
        sysctls: [{ name: "net.ipv4.ip_unprivileged_port_start", value: "0" }],
      }),
    },
  };
  return [
    { apiVersion: "v1", kind: "ConfigMap", metadata: configMap, binaryData },
    {
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata: { name },
      spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
    },
    ...Object.entries(services).map(([host, ports]) => ({
      apiVersion: "v1",
      kind: "Service",
      metadata: { name: host },
      spec: {
        selector: labels,
        ports: ports.map((one) => ({ name: `port-${one}`, port: one, targetPort: port })),
      },
    })),
  ];
}
