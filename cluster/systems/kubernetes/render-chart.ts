import { existsSync } from "node:fs";
import { devNull } from "node:os";
import { basename, dirname, join } from "node:path";
import { execa, execaSync } from "execa";
import { mappingIn } from "../../../workloads/src/yaml/yaml-source.ts";
import { InputError } from "../../interfaces/errors.ts";
import type { ClusterApis, Manifest } from "../../interfaces/kubernetes.ts";
import { hideSecrets } from "../../interfaces/secrets/secrets.ts";
import { readText } from "../../interfaces/utilities/read-text.ts";
import type { KubernetesConfig } from "../system-config.ts";
import { isChart, parseManifests } from "./read-manifests.ts";

/** The paths are absolute, so Helm never takes one for a flag, a URL or a chart in a repository. */
export type Chart = Omit<NonNullable<KubernetesConfig["helm"]>, "values"> & {
  readonly values?: readonly string[];
};

export const previewNamespace = "whitewater";

/** Renders a chart before a run has a namespace. Throws an `InputError`. */
export function previewChart(chart: Chart): Manifest[] {
  return manifestsOf(execaSync("helm", ...callOf(chart, previewNamespace)));
}

export async function renderChart(
  chart: Chart,
  namespace: string,
  apis?: ClusterApis,
): Promise<Manifest[]> {
  return manifestsOf(await execa("helm", ...callOf(chart, namespace, apis)));
}

/** Throws an `InputError` if `name` is no path in `folder`, and looks like a chart in a registry or a repository. */
export function refuseRemoteChart(name: string, folder = "."): void {
  const remote = /^(oci:\/\/[\w.:@/+-]+|https?:\/\/[\w.:/+-]+\.tgz|\w[\w-]*\/[\w-]+)$/;
  if (!remote.test(name) || existsSync(join(folder, dirname(name)))) return;
  const local = basename(name).replace(/[:@].*|(-v?\d+\.\d.*)?\.tgz$/, "");
  throw new InputError(
    `${name} is not on this machine. If it is a remote chart, run \`helm pull ${name} --untar\`, and use ./${local} instead`,
  );
}

function callOf(
  { chart, values = [], set = {}, release }: Chart,
  namespace: string,
  apis?: ClusterApis,
) {
  if (!existsSync(chart) || !isChart(chart))
    throw new InputError(`expected a folder with a Chart.yaml or a .tgz file at ${chart}`);
  // In a file of values, Helm would read 1000000 as 1e+06. Other values stay off the command line, where every user can see them.
  const integers = Object.entries(set).filter(([, value]) => Number.isSafeInteger(value));
  const input = Object.entries(set).reduce(
    (all: unknown, [path, value]) => withValue(all, path.split(/(?<!\\)\./), value),
    {},
  );
  const args = [
    ...["template", `--namespace=${namespace}`, "--include-crds", "--skip-tests"],
    ...(apis ? [`--kube-version=${apis.version}`, `--api-versions=${apis.apiVersions}`] : []),
    // Helm reads this flag as CSV.
    ...[...values, "-"].map((file) => `--values="${file.replaceAll('"', '""')}"`),
    ...integers.map(([path, value]) => `--set=${path}=${value}`),
    ...["--", release ?? nameOf(chart), chart],
  ];
  // `helm template` needs no cluster. Without these, it cannot find one either.
  const env = {
    KUBECONFIG: devNull,
    HELM_KUBEAPISERVER: "",
    HELM_KUBECONTEXT: "",
    KUBERNETES_SERVICE_HOST: "",
  };
  const limits = { timeout: 120_000, reject: false, stripFinalNewline: false } as const;
  return [args, { ...limits, env, input: JSON.stringify(input) }] as const;
}

function withValue(all: unknown, [step, ...rest]: readonly string[], value: unknown): unknown {
  if (step === undefined) return value;
  const key = step.replaceAll("\\.", ".");
  return { ...mappingIn(all), [key]: withValue(mappingIn(all)[key], rest, value) };
}

/** Most charts then give their objects the shortest names. */
function nameOf(chart: string): string {
  if (chart.endsWith(".tgz")) return basename(chart).replace(/(-v?\d+\.\d.*)?\.tgz$/, "");
  return /^name: *["']?([a-z\d-]+)/m.exec(readText(join(chart, "Chart.yaml")))?.[1] ?? "test";
}

function manifestsOf(end: {
  failed: boolean;
  stdout: string;
  stderr: string;
  code?: string | undefined;
  shortMessage?: string | undefined;
}): Manifest[] {
  if (end.code === "ENOENT")
    throw new InputError(
      "helm is not installed, or not on PATH. See https://helm.sh/docs/intro/install/",
    );
  if (end.failed) {
    const reason = (end.stderr || String(end.shortMessage)).replace(/Use --debug flag.*/, "");
    throw new InputError(`helm template failed: ${hideSecrets(reason).trim()}`);
  }
  const [lines, mark] = [end.stdout.split("\n"), "# Source: "];
  const templateAt = (line: number) =>
    lines.findLast((text, at) => at < line && text.startsWith(mark));
  return parseManifests(end.stdout, (line) => templateAt(line)?.slice(mark.length) ?? "the chart");
}
