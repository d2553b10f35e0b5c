import { type Diagnostic, problemAt } from "../../../workloads/src/yaml/diagnostic.ts";
import { integer, key, listOf, mapping, text, when } from "../../../workloads/src/yaml/schema.ts";
import {
  isMapping,
  type Mapping,
  mappingIn,
  withoutKeys,
} from "../../../workloads/src/yaml/yaml-source.ts";
import { mapValues } from "../../interfaces/utilities/callbacks.ts";

const paths = when({ type: "array" }, listOf("a list of paths", text), {
  ...text,
  title: "a path, or a list of paths",
});

const helm = mapping(
  "a mapping with at least chart",
  {
    chart: key(
      text,
      "The folder or the archive of a local chart, with its dependencies in `charts/`. In a run, `.Capabilities` has the version and the API kinds of your cluster.",
    ),
    values: key(paths, "Files with values. A later file overrides an earlier file."),
    set: key(
      {
        title: "a mapping of values",
        type: "object",
        propertyNames: {
          title: "a path such as image.tag, without list indexes",
          pattern: "^[^\\[,=]+$",
        },
      },
      "Values that override the files, by paths such as `image.tag`. They can use `${variant.NAME}` and `${secret.NAME}`.",
    ),
    release: key(text, "The name of the release. Default: the name of the chart."),
  },
  "chart",
);

export const kubernetesSchema = key(
  mapping("a mapping with manifests or helm", {
    manifests: key(
      paths,
      "YAML or JSON files, folders of them, or Kustomize folders. Subfolders are not read. Kustomize runs without your kubeconfig and without external plugins.",
    ),
    helm: key(helm, "A Helm chart, which Whitewater renders with `helm template`."),
  }),
  "The objects to create on a Kubernetes cluster, instead of `image` or `compose`: manifests, a chart or both. It needs `roles`, or the `entry` of an application. A system file cannot name a context, a kubeconfig or a namespace.",
);

export const labelsSchema = {
  title: "a mapping of labels, such as { app: db }",
  type: "object",
  minProperties: 1,
  additionalProperties: { title: "the value of a label", type: ["string", "integer", "boolean"] },
} as const;

export const serviceEntrySchema = mapping(
  "a mapping with service",
  {
    service: key(text, "With `kubernetes`: the name of the Service that clients connect to."),
    port: key(integer(1, 65_535), "A port of the Service. Default: its only port."),
  },
  "service",
);

const setByManifests = "image compose ignore command user env files".split(" ");
const unsupported =
  "local versions commands logs assertions network spares join leave members joinCommand".split(
    " ",
  );
const accessKeys = ["context", "kubeconfig", "kubeContext", "namespace"];

/** The keys that need `kubernetes`, and those that it rules out. The file has not been checked against its schema yet. */
export function* checkKubernetesKeys(file: Mapping): Generator<Diagnostic> {
  const roles = Object.keys(mappingIn(file["roles"])).map((name) => ["roles", name]);
  const refuse = (parents: readonly string[][], keys: readonly string[], text: string) =>
    parents
      .flatMap((parent) => keys.map((key) => [...parent, ...key.split(".")]))
      .filter((path) => valueAt(file, ...path) !== undefined)
      .map((path) => problemAt(path, text));
  const everywhere = [[], ...roles];
  if (!("kubernetes" in file)) {
    yield* refuse(roles, ["pods", "container"], "needs `kubernetes`");
    yield* refuse(everywhere, ["leader.label"], "needs `kubernetes`");
    if ([file["entry"]].flat().some(isMapping))
      yield problemAt(["entry"], "a Service needs `kubernetes`");
    return;
  }
  yield* refuse(
    [[], ["kubernetes"], ["kubernetes", "helm"]],
    accessKeys,
    "a system file cannot choose where it runs. Pass --context NAME, and set KUBECONFIG for another kubeconfig. Each run creates its own namespace",
  );
  yield* refuse(
    everywhere,
    setByManifests,
    "cannot be combined with `kubernetes`, because the manifests define what runs",
  );
  yield* refuse(everywhere, [...unsupported, "data.size"], "is not supported on Kubernetes");
  yield* refuse(
    [[]],
    ["client.image"],
    "with `kubernetes`, the client program runs on this machine. Remove `image`",
  );
  yield* refuse([[]], ["nodes"], "with `kubernetes`, the nodes are the pods of `roles`");
  if (!("roles" in file || "entry" in file))
    yield problemAt(
      ["kubernetes"],
      "needs `roles`, such as { db: { pods: { app: db }, port: 5432 } }, or the `entry` of an application",
    );
}

export function valueAt(value: unknown, ...path: readonly string[]): unknown {
  return path.reduce((inside, step) => mappingIn(inside)[step], value);
}

/** What a file with `kubernetes` inherits from a file for Docker: everything that does not describe the containers. */
export function withoutContainers(base: Mapping, own: Mapping): Mapping {
  if (!("kubernetes" in own) || "kubernetes" in base) return base;
  const dropped = [
    ...setByManifests,
    ...unsupported,
    "nodes",
    "data",
    "zones",
    "zoneLatency",
    "roles",
    "variants",
  ];
  const filter = (part: unknown, keeps: (key: string, value: unknown) => boolean): Mapping =>
    Object.fromEntries(Object.entries(mappingIn(part)).filter((entry) => keeps(...entry)));
  const strip = (part: unknown): Mapping => withoutKeys(mappingIn(part), dropped);
  const roles = filter(base["roles"], (name) => name in mappingIn(own["roles"]));
  const kept = {
    ...strip(base),
    ...(isMapping(base["client"]) && { client: filter(base["client"], (key) => key !== "image") }),
    ...("roles" in own && { roles: mapValues(roles, strip) }),
  };
  const text = JSON.stringify([kept, own]);
  const variants = filter(base["variants"], (name, values) =>
    isMapping(values)
      ? Object.values(values).every((part) => !dropped.some((key) => key in mappingIn(part)))
      : text.includes(`variant.${name}`),
  );
  return { ...kept, ...(Object.keys(variants).length > 0 && { variants }) };
}
