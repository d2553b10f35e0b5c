import {
  type Diagnostic,
  problemAt,
  unexpected,
} from "../../../../workloads/src/yaml/diagnostic.ts";
import { throwIfAny } from "../../../../workloads/src/yaml/workload-error.ts";
import type { YamlSource } from "../../../../workloads/src/yaml/yaml-source.ts";
import type { Compose } from "../../../systems/compose/read-compose.ts";
import {
  checkApplication,
  entryPorts,
  withServiceRoles,
} from "../../../systems/roles/application.ts";
import { withAllNodes } from "../../../systems/roles/role-files.ts";
import type { SystemConfig } from "../../../systems/system-config.ts";
import { checkNames, type LocalKeys, processesIn } from "./local-keys.ts";

/** What an application in `local` runs. The rest of its file is that of any application. */
export type Local = LocalKeys &
  Pick<SystemConfig, "env" | "setup"> & { readonly entry: string; readonly port?: number };

/** Stands for the port that the driver chooses, because a role without a port gets no requests. */
const unknownPort = 80;

/** Gives each process, store and stand-in a role. `readCompose` reads only the services in `nodes`, and those that they need. */
export function readLocal(
  source: YamlSource,
  readCompose: (file: SystemConfig) => Compose | null,
): { written: SystemConfig; compose: Compose | null; local: Local } {
  const whole = source.value as Omit<SystemConfig, "local"> & LocalKeys;
  const { local, stores = {}, env = {}, setup = [], ...rest } = whole;
  const names = Object.keys(processesIn(whole));
  const [[entry = "", port] = []] = entryPorts({ ...rest, entry: rest.entry ?? names.slice(0, 1) });
  const file = { ...rest, entry: `${entry}:${Number.isNaN(port) ? unknownPort : port}` };
  const own = [...names, ...Object.keys(whole.standIns ?? {})];
  const inCompose = Object.entries(stores).flatMap(([name, at]) =>
    typeof at === "number" ? [[name, at] as const] : [],
  );
  const existing = Object.keys(stores).filter((name) => typeof stores[name] === "string");
  const problems = [...checkNames(whole), ...checkEntry(whole, entry), ...checkApplication(file)];
  for (const [name] of file.compose === undefined ? inCompose : [])
    problems.push(
      problemAt(
        ["stores", name],
        `a port alone needs \`compose\`. For a running server, write its address, such as 127.0.0.1:${stores[name]}`,
      ),
    );
  throwIfAny(problems.map(source.locate));
  const { standIns: _, services = {}, ...others } = file;
  const named = Object.entries(services).filter(([name]) => ![...own, ...existing].includes(name));
  const nodes = inCompose.map(([name]) => name);
  if (nodes.length === 0)
    throwIfAny(
      named.map(([name]) =>
        source.locate(unexpected(["services", name], "a name from `local` or `stores`", name)),
      ),
    );
  const compose = nodes[0]
    ? readCompose({ ...others, nodes, services: Object.fromEntries(named) })
    : null;
  throwIfAny(compose?.problems ?? []);
  const contained = Object.entries(compose?.services ?? {});
  for (const [name] of contained.filter(([one]) => [...own, ...existing].includes(one)))
    throwIfAny([
      source.locate(
        problemAt(
          ["compose"],
          `a store depends on the service ${name}, but this file uses that name for another service`,
        ),
      ),
    ]);
  const plain = (name: string) => [name, { nodes: [name], isStore: false, dependsOn: [] }] as const;
  const asStores = [...existing.map(plain), ...contained].map(
    ([name, service]) => [name, { ...service, isStore: true, keys: { ready: false } }] as const,
  );
  const all = Object.fromEntries([...own.map(plain), ...asStores]);
  const written = withServiceRoles(file, all, new Map([...entryPorts(file), ...inCompose]));
  return {
    written: withAllNodes(written),
    compose,
    local: { local, stores, env, setup, entry, ...(port && { port }) },
  };
}

function* checkEntry(
  file: LocalKeys & Pick<SystemConfig, "entry">,
  entry: string,
): Generator<Diagnostic> {
  const names = Object.keys(processesIn(file));
  if ([file.entry].flat().length > 1 || !names.includes(entry))
    yield unexpected(["entry"], `one service of \`local\` (${names.join(", ")})`, file.entry);
}
