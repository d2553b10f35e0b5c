import { readdirSync, statSync } from "node:fs";
import { basename, dirname, join, relative, resolve } from "node:path";
import { stringify } from "yaml";
import { shellWord } from "../../../reports/wording/pasteable.ts";
import { listIn, mappingIn } from "../../../workloads/src/yaml/yaml-source.ts";
import { InputError } from "../../interfaces/errors.ts";
import { defaultAgentImage, hasLabels, type Manifest } from "../../interfaces/kubernetes.ts";
import { concernsOf, isInstalled } from "../../interfaces/manifests/concerns.ts";
import { describeMove, moveNamespace } from "../../interfaces/manifests/move-namespace.ts";
import { typedCommand } from "../../run/planning/repeat-command.ts";
import { findKustomization } from "../../systems/kubernetes/kustomize.ts";
import {
  isChart,
  isManifest,
  manifestsIn,
  readManifests,
} from "../../systems/kubernetes/read-manifests.ts";
import { previewChart, previewNamespace } from "../../systems/kubernetes/render-chart.ts";
import {
  behind,
  isStore,
  ownLabels,
  portsOf,
  type Service,
  servicesIn,
  storeContainer,
  targetPortOf,
  type Workload,
  workloadsIn,
} from "../../systems/kubernetes/workloads.ts";
import {
  apiName,
  type InferredOperations,
  problemsOf,
  rankOf,
  tool,
  webPort,
  withOperations,
} from "./application-template.ts";
import type { Store } from "./store-examples.ts";
import type { Template } from "./template.ts";

/** A way for clients to reach a workload. */
type Route = {
  readonly workload: Workload;
  readonly port: number;
  readonly via?: { readonly service: Service; readonly port: number };
};

/** The part of a system file after `kubernetes`. */
type Proposal = {
  readonly source: string;
  readonly advice: readonly string[];
  fill(example: string): string;
};

const internalPort =
  /metric|monitor|peer|raft|gossip|cluster|epmd|dist|health|admin|exporter|dns|serf|p2p|election|follower|transport|internal/;
/** The usual ports of databases, queues and their proxies that do not speak HTTP. */
const binaryPort = /^(1433|2181|3306|4222|5432|5672|6033|6379|6432|9042|9092|11211|26257|27017)$/;
/** The client of these workloads is Kubernetes. */
const extension = /\b(injector|webhook|operator)$/;
const leading = /master|primary|leader|active/;
/** Only a cluster knows all such kinds. */
const clusterKind =
  /^(Cluster.+|Namespace|PersistentVolume|CustomResourceDefinition|APIService)$|(Class|WebhookConfiguration)$/;

const agentImage = "whitewater-agent:1";

export const agentTemplate: Template = {
  sources: ["cluster/cli/templates/agent.Dockerfile"],
  file: "agent.Dockerfile",
  next: (file) => [
    `docker build -t ${agentImage} - < ${shellWord(file)}`,
    `# Push the image, or load it into your cluster. For kind: kind load docker-image ${agentImage}`,
    typedCommand("doctor", "--context", "CONTEXT", "--allow", "agent", "--agent-image", agentImage),
  ],
};

export function isKubernetes(path: string): boolean {
  const isFolder = statSync(path, { throwIfNoEntry: false })?.isDirectory();
  return isFolder || isChart(path) || isManifest(path) || findKustomization(path) !== undefined;
}

/** The system file for a manifest, a folder of manifests or a chart. Throws an `InputError`. */
export function kubernetesTemplate(
  from: string,
  inferred?: InferredOperations,
  values: readonly string[] = [],
): Template {
  const path = resolve(basename(from) === "Chart.yaml" ? dirname(from) : from);
  const paths = isChart(path) ? null : isManifest(path) ? [path] : foldersIn(path);
  if (paths?.length === 0)
    throw new InputError(
      `${from} has no manifests and no Chart.yaml. For Compose, pass the file to --from`,
    );
  const overlays = paths?.filter(findKustomization).map((one) => relative(".", one)) ?? [];
  if (overlays.length > 1)
    throw new InputError(`${from} has several kustomizations. Choose one: ${overlays.join(", ")}`);
  const manifests = paths?.flatMap((one) => readManifests(one).manifests) ?? preview(path, values);
  const { source, advice, fill } = propose(manifests, inferred);
  const name = path
    .split(/[\\/]/)
    .map((part) => /[a-z][a-z\d]*(-[a-z][a-z\d]*)*/.exec(part.toLowerCase())?.[0])
    .findLast(
      (part) =>
        part && !/^(k8s|kubernetes|manifests|deploy|helm|charts?|kustomiz\w+|base)\b/.test(part),
    );
  return {
    sources: [source],
    file: "system.yaml",
    fill: (example, file) => {
      const near = (one: string): string => relative(dirname(file), one) || ".";
      const kubernetes = paths
        ? { manifests: paths.map(near) }
        : { helm: { chart: near(path), values: values.map(near) } };
      return stringify({ system: name ?? "app", kubernetes }) + fill(example);
    },
    next: (file) => [
      ...[
        ...advice,
        ...adviceOnAccess(manifests),
        ...problemsOf(file).map((problem) => `Fix ${problem}`),
      ].map((line) => `# ${line}`),
      ...commandsInContext(file, inferred?.operations ? "explore" : "run"),
    ],
  };
}

/** The printed commands lack the permissions, because the user must decide to grant them. */
function adviceOnAccess(manifests: readonly Manifest[]): string[] {
  const moved = moveNamespace(manifests, previewNamespace);
  const causes = new Map<string, string>();
  for (const { object } of moved.manifests.filter(isInstalled)) {
    const { kind, metadata } = object;
    for (const [permission, reason] of concernsOf(
      object,
      previewNamespace,
      !clusterKind.test(kind),
    ))
      causes.set(permission, `The ${kind} ${metadata.name} ${reason}`);
  }
  return [
    ...describeMove(moved).map((sentence) => `${sentence}.`),
    ...[...causes].map(([name, cause]) => `${cause}. To permit such objects, add --allow ${name}.`),
  ];
}

function preview(chart: string, values: readonly string[]): Manifest[] {
  try {
    return previewChart({ chart, values: values.map((file) => resolve(file)) });
  } catch (cause) {
    if (!(cause instanceof InputError) || values.length > 0) throw cause;
    throw new InputError(`${cause.message}\nIf the chart requires values, add --values FILE`, {
      cause,
    });
  }
}

export function commandsInContext(file: string, command = "run"): string[] {
  return [
    "# Replace CONTEXT with the kubectl context of a test cluster.",
    typedCommand("try", file, "--context", "CONTEXT"),
    "# Most faults need the agent, which is root on the cluster's nodes. To permit it, add --allow agent.",
    `# If the cluster cannot pull ${defaultAgentImage} or pods cannot install packages, see \`init agent\`.`,
    typedCommand(command, file, "--context", "CONTEXT"),
  ];
}

/** The folder and its subfolders, as far as they have manifests. */
function foldersIn(folder: string): string[] {
  if (findKustomization(folder)) return [folder];
  const own = manifestsIn(folder).length > 0 ? [folder] : [];
  const inside = readdirSync(folder, { withFileTypes: true })
    .filter((entry) => entry.isDirectory() && !/^\.|^node_modules$|^whitewater-/.test(entry.name))
    .map(({ name }) => join(folder, name));
  return [...own, ...inside.sort().flatMap(foldersIn)];
}

/** Manifests in which only data stores and their proxies have a port are a cluster. Others are an application. */
function propose(manifests: readonly Manifest[], inferred?: InferredOperations): Proposal {
  const all = workloadsIn(manifests);
  const running = all.filter(({ isJob, replicas }) => !isJob && replicas);
  const offered = routesTo(running, servicesIn(manifests));
  const forClients = offered.filter(({ workload }) => !extension.test(workload.name));
  const routes = forClients.length > 0 ? forClients : offered;
  const hasKnownStore = running.some((one) => isStore(one, [one]));
  const own = routes.filter(({ workload: one, port, via }) => {
    if (tool.test(one.name) || isStore(one, [one]) || isBinary(one, routes)) return false;
    const isWeb = [port, via?.port].some((number) => webPort.test(String(number)));
    return one.kind !== "StatefulSet" || (hasKnownStore && isWeb);
  });
  const [entry, ...others] = (inferred && own.length === 0 ? routes : own).toSorted(
    (a, b) => rank(b) - rank(a),
  );
  if (entry !== undefined) return asApplication(entry, others, running, inferred);
  if (routes.length > 0) return asCluster(routes, all);
  throw new InputError(
    "the manifests have no long-running workload with a port. If an operator creates the pods, start with `--from etcd-helm`, and give each role `pods` and `nodes`",
  );
}

function isBinary(workload: Workload, routes: readonly Route[]): boolean {
  return binaryPort.test(String(routes.find((route) => route.workload === workload)?.port));
}

/** The routes through Services come first, and ports for peers and for monitoring come last. */
function routesTo(running: readonly Workload[], services: readonly Service[]): Route[] {
  const selecting = services.filter(
    ({ selector, isHeadless }) => !isHeadless && Object.keys(selector).length > 0,
  );
  const balanced = selecting.flatMap((service) =>
    behind(service.selector, running).flatMap((workload) =>
      service.ports.map(({ port, target }) => ({
        workload,
        port: targetPortOf(workload, target) ?? port,
        via: { service, port },
      })),
    ),
  );
  const direct = running.flatMap((workload) => {
    const headless = services.filter(
      (one) => one.isHeadless && behind(one.selector, running).includes(workload),
    );
    return [
      ...workload.containers.flatMap(portsOf).map(({ containerPort }) => containerPort),
      ...headless.flatMap(({ ports }) => ports.map(({ target }) => target)),
    ]
      .flatMap((target) => targetPortOf(workload, target) ?? [])
      .map((port) => ({ workload, port }));
  });
  const isInternal = ({ workload, port }: Route): boolean =>
    workload.containers
      .flatMap(portsOf)
      .some(({ name, containerPort }) => containerPort === port && internalPort.test(String(name)));
  return [...balanced, ...direct].sort((a, b) => Number(isInternal(a)) - Number(isInternal(b)));
}

function rank({ workload: { name }, port, via }: Route): number {
  const isFront = /\b(app|web|server|gateway|front-?end)$/.test(name);
  return rankOf([apiName.test(name), isFront, via, webPort.test(String(port))]);
}

function entryText({ workload, port, via }: Route): string {
  if (via === undefined) return `${workload.name}:${port}`;
  const { name, ports } = via.service;
  return `{ service: ${name}${ports.length > 1 ? `, port: ${via.port}` : ""} }`;
}

function asApplication(
  entry: Route,
  others: readonly Route[],
  running: readonly Workload[],
  inferred?: InferredOperations,
): Proposal {
  const choices = [...new Set(others.map(entryText))].slice(0, 4);
  const stores = running.filter((one) => isStore(one, [entry.workload])).map(asStore);
  return {
    source: "cluster/cli/templates/application.yaml",
    advice: [
      `Check the entry, ${entryText(entry)}${inferred?.operations ? "" : ", and add your operations"}.`,
      ...(inferred?.advice ?? []),
    ],
    fill: (example) =>
      [
        "\n# Where the requests go: a Service, or a workload and its port inside the container.\n",
        choices.length > 0 ? `# Other candidates: ${choices.join(", ")}\n` : "",
        `entry: ${entryText(entry)}\n`,
        withOperations(example, stores, inferred),
      ].join(""),
  };
}

/** A variable that comes from a Secret or a ConfigMap has its own name as a placeholder. */
function asStore(workload: Workload): Store {
  const { image, env } = storeContainer(workload) ?? workload.containers[0] ?? {};
  const variables = listIn(env)
    .map(mappingIn)
    .map(({ name, value }) => [name, String(value ?? name)]);
  return {
    name: workload.name,
    written: { image },
    container: { env: Object.fromEntries(variables) },
  };
}

function asCluster(routes: readonly Route[], all: readonly Workload[]): Proposal {
  const isProxy = (one: Workload): boolean => isBinary(one, routes) && !isStore(one, []);
  // Replicas often outnumber their primary, but accept no writes.
  const rankAsEntry = (one: Workload): number =>
    rankOf([
      isProxy(one),
      leading.test(one.name),
      !/\b(replicas?|read|secondary|slave)$/.test(one.name),
    ]);
  const workloads = [...new Set(routes.map(({ workload }) => workload))].sort(
    (a, b) => rankAsEntry(b) - rankAsEntry(a) || Number(b.replicas) - Number(a.replicas),
  );
  // A Service that selects a label such as `role: master` leads to the leader.
  const leaderLabels = ({ workload, via }: Route) =>
    Object.entries(via?.service.selector ?? {}).filter(
      ([name, value]) =>
        !hasLabels(workload.labels, { [name]: value }) &&
        leading.test(name + value) &&
        value !== "false",
    );
  const toLeader = routes.find((route) => leaderLabels(route).length > 0);
  const roles = workloads.map((workload) => {
    const isLed = toLeader?.workload === workload;
    const role = {
      pods: ownLabels(workload, all) ?? workload.labels,
      port: (isLed ? toLeader : routes.find((route) => route.workload === workload))?.port,
      needs: Number(workload.replicas) > 2 ? "majority" : "all",
      ...(isProxy(workload) && all.some(({ hasClaim }) => hasClaim) && { data: false }),
      ...(isLed && { leader: { label: Object.fromEntries(leaderLabels(toLeader)) } }),
    };
    return [workload.name.replace(/^(?=\d)/, "role-").replaceAll(".", "-"), role] as const;
  });
  const entry = toLeader ? entryText(toLeader) : roles[0]?.[0];
  return {
    source: "workloads/systems/http/system.yaml",
    advice: [
      `Check the roles and the entry, ${entry}, and replace the example operations.`,
      ...(workloads[0] && isBinary(workloads[0], routes)
        ? ["Its port does not speak HTTP. For a client program, see `init system --from program`."]
        : []),
      ...(workloads.every(({ replicas }) => replicas === 1)
        ? ["Each workload has one replica. Raise the number to test replication."]
        : []),
    ],
    fill: (example) =>
      [
        "\n# The pods with a role's labels are its nodes. `needs` says how many of them must be up.\n",
        stringify({ roles: Object.fromEntries(roles) }),
        `\n# Where clients connect: a role for each of its pods, or { service: NAME }.\nentry: ${entry}\n`,
        "\n# The rest is an example for HTTP. For a client program, see `init system --from program`.\n",
        example.slice(example.indexOf("\n# The data model")),
      ].join(""),
  };
}
