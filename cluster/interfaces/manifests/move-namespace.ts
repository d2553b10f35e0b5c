// Each run on Kubernetes gets a namespace of its own, but the user's manifests may name another one.
import type { KubernetesObject, Manifest } from "../kubernetes.ts";
import { mapValues } from "../utilities/callbacks.ts";

export type Moved = {
  readonly manifests: readonly Manifest[];
  /** Null if nothing moved. */
  readonly from: string | null;
  /** The fields that may still refer to the old namespace. Their values may be secret. */
  readonly unmoved: readonly string[];
};

type Change = (text: string, path: string) => string;

/** An application often has the name of its namespace. */
const namingField =
  /^\.(metadata|spec|roleRef)\b.*\.(image|name|key|secretName|(labels|selector|podSelector)\..*)$/;
const namespaceField = /(namespaces?|kubernetes\.io\/metadata\.name)(\.values?)?$/i;
/** The Service of the API server stays in `default`. */
const notApiServer = "(?<!(?<![\\w-])kubernetes(?=\\.default))";

/** If the objects name only one namespace, moves them and their references to the namespace `to`. */
export function moveNamespace(all: readonly Manifest[], to: string): Moved {
  const [from, other] = new Set(all.flatMap(({ object }) => object.metadata.namespace || []));
  // An object in `kube-system` works only there.
  if (!from || other || from === to || !/^(?!kube-)[a-z\d-]+$/.test(from) || isForeign(from, all))
    return { manifests: all, from: null, unmoved: [] };
  const reference = referenceTo(from, all);
  const suspect = new RegExp(
    `(${notApiServer}\\.|namespace.*[^\\w-])${from}(?![\\w.-])| ${from}/`,
    "i",
  );
  const unmoved = new Set<string>();
  const manifests = all
    .filter(({ object: { kind, metadata } }) => kind !== "Namespace" || metadata.name !== from)
    .map(({ object, place }) => {
      const { kind, metadata } = object;
      const move: Change = (text, path) => {
        if (namingField.test(path) && !path.includes("namespaceSelector")) return text;
        const moved = text === from && namespaceField.test(path) ? to : text.replace(reference, to);
        if (suspect.test(`${/namespace/i.test(path) ? "namespace" : ""} ${moved}`))
          unmoved.add(`${path.slice(1)} of the ${kind} ${metadata.name} (${place})`);
        return moved;
      };
      const change = kind === "Secret" ? decoding(move) : move;
      return { object: mapStrings(object, "", change) as KubernetesObject, place };
    });
  return { manifests, from, unmoved: [...unmoved] };
}

/** A lone dashboard in `monitoring` must not turn the rules for that namespace into rules for the run's own pods. */
function isForeign(namespace: string, all: readonly Manifest[]): boolean {
  const homes = all
    .filter(({ object }) =>
      /^(Deployment|StatefulSet|DaemonSet|Service|Ingress)$/.test(object.kind),
    )
    .map(({ object }) => object.metadata.namespace || "default");
  return homes.length > 0 && !homes.includes(namespace);
}

/** Matches the namespace in a DNS name, in the name of an account and in a flag. */
function referenceTo(namespace: string, all: readonly Manifest[]): RegExp {
  const services = all
    .flatMap(({ object }) => (object.kind === "Service" && object.metadata.name) || [])
    .filter((name) => /^[a-z\d-]+$/.test(name));
  const forms = [
    `(?<=${notApiServer}\\.)${namespace}(?=\\.(svc|pod)\\b)`,
    `(?<=system:serviceaccounts?:|-namespace[= ])${namespace}(?![\\w-])`,
    ...services.map((name) => `(?<=(?<![\\w-])${name}\\.)${namespace}(?=:\\d|[/,"']|$)`),
  ];
  return new RegExp(forms.join("|"), "gm");
}

/** A database's URL is often in a Secret, and must not lead to the original database. */
function decoding(change: Change): Change {
  return (text, path) => {
    if (!path.startsWith(".data.")) return change(text, path);
    const plain = Buffer.from(text, "base64").toString("latin1");
    const changed = change(plain, path);
    // A binary format, such as a key store, would break if a length changed.
    return changed === plain || plain.includes("\0") ? text : btoa(changed);
  };
}

/** In a path, an item of a list has its name or its key, as in `.env.NAMESPACE.value`. */
function mapStrings(value: unknown, path: string, change: Change): unknown {
  if (typeof value === "string") return change(value, path);
  if (typeof value !== "object" || value === null) return value;
  if (!Array.isArray(value))
    return mapValues({ ...value }, (one, key) => mapStrings(one, `${path}.${key}`, change));
  return value.map((one) => {
    const name = one?.name ?? one?.key;
    return mapStrings(one, name ? `${path}.${name}` : path, change);
  });
}

/** Sentences for the user. */
export function describeMove({ from, unmoved }: Moved): string[] {
  if (from === null) return [];
  return [
    `The objects move from the namespace ${from} to that of the run, unless --allow has other-namespaces`,
    ...unmoved.map((field) => `Check ${field}, which may still refer to the namespace ${from}`),
  ];
}
