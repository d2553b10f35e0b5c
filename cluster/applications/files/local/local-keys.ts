import {
  type Diagnostic,
  problemAt,
  unexpected,
} from "../../../../workloads/src/yaml/diagnostic.ts";
import { isMapping, type Mapping } from "../../../../workloads/src/yaml/yaml-source.ts";
import { reservedNames } from "../../../interfaces/selector-words.ts";
import { valueAt } from "../../../systems/kubernetes/kubernetes-keys.ts";

/** The keys of a local application that other files lack, or have in another form. */
export type LocalKeys = {
  readonly local: string | Readonly<Record<string, string>>;
  readonly stores?: Readonly<Record<string, string | number>>;
};

const clusterKeys = ["image", "nodes", "roles", "model"];
const containerKeys =
  "image nodes roles command user files restart admin commands logs assertions version client.image explore.starts load";

/** One command in `local` may also start a node of a cluster. */
export function isLocalApplication(file: Mapping): boolean {
  const { local } = file;
  if (local === undefined || "kubernetes" in file) return false;
  return isMapping(local) || "stores" in file || !clusterKeys.some((one) => one in file);
}

export function processesIn({ local }: LocalKeys): Readonly<Record<string, string>> {
  return typeof local === "string" ? { app: local } : local;
}

/** The file has not been checked against its schema yet. */
export function* checkLocalKeys(file: Mapping): Generator<Diagnostic> {
  if (!isLocalApplication(file)) {
    if ("stores" in file) yield problemAt(["stores"], "needs the application's command in `local`");
    return;
  }
  for (const path of containerKeys.split(" ").map((one) => one.split(".")))
    if (valueAt(file, ...path) !== undefined)
      yield problemAt(path, "does not apply to an application in `local`. Remove it");
  if ("port" in file)
    yield problemAt(
      ["port"],
      "an application in `local` gets a free port in PORT. If its port is fixed, write it in `entry`, such as `entry: app:3000`. A cluster needs `image`",
    );
}

/** Each name is that of a node, so it must be unique and no selector. */
export function* checkNames(file: LocalKeys & { standIns?: object }): Generator<Diagnostic> {
  const { stores = {}, standIns = {} } = file;
  const all = Object.entries({ local: processesIn(file), stores, standIns }).flatMap(([at, part]) =>
    Object.keys(part).map((name) => [at, name] as const),
  );
  for (const [at, path] of all.entries()) {
    if (all.findIndex(([, name]) => name === path[1]) < at)
      yield problemAt(path, "another service has this name. Rename one");
    else if (reservedNames.includes(path[1]))
      yield problemAt(path, "this name is reserved. Choose another one");
  }
  for (const [name, value] of Object.entries(stores))
    if (Number(String(value).split(":").at(-1)) > 65_535)
      yield unexpected(["stores", name], "a port from 1 to 65535", value);
}
