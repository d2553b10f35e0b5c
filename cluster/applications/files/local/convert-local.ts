// Compiles a system file with `local`, whose application runs as processes on this machine. A callee is a service whose address
// some template uses. The ports are known only at the boot, so each template becomes a function of them.
import { type Path, problemAt, unexpected } from "../../../../workloads/src/yaml/diagnostic.ts";
import type { ContainerPlan } from "../../../interfaces/container.ts";
import type { LocalApplication, LocalPorts } from "../../../interfaces/local-application.ts";
import { learnSecret, urlPasswords } from "../../../interfaces/secrets/secrets.ts";
import { mapValues } from "../../../interfaces/utilities/callbacks.ts";
import { type Context, Converter } from "../../../systems/converter.ts";
import type { SystemConfig } from "../../../systems/system-config.ts";
import { secrets } from "../../../systems/system-secrets.ts";
import { Provider } from "../stand-ins/provider.ts";
import { serveRoutes } from "../stand-ins/serve-routes.ts";
import { editedEnvFiles, inheritedAddresses } from "./inherited-addresses.ts";
import { processesIn } from "./local-keys.ts";
import type { Local } from "./read-local.ts";

const names = ["port", "ports", "addresses", "secret"];
const calleePattern = /\b(?:addresses|ports)(?:\.(\w+)|\[["']([^"']+)["']\])/g;

/** `containers` has the Compose services, if there are any. */
export function convertLocal(
  written: Local,
  { standIns = {}, network }: SystemConfig,
  containers: ContainerPlan | null,
  context: Context,
): LocalApplication {
  const { local, stores = {}, env = {}, setup = [], entry, port } = written;
  const { placeOf, folderOf, report } = context;
  const convert = new Converter({ ...context, topology: { groups: [] } });
  const known = Object.keys({ ...processesIn(written), ...stores, ...standIns });
  const callees = new Set<string>();

  function compile(source: unknown, path: Path): (ports: LocalPorts) => string {
    for (const [code] of String(source).matchAll(/\$\{[^}]*/g))
      for (const [, plain, name = plain ?? ""] of code.matchAll(calleePattern)) {
        callees.add(name);
        if (!known.includes(name))
          report(unexpected(path, `the address of a service (${known.join(", ")})`, name, known));
      }
    for (const password of urlPasswords(String(source)))
      if (!password.includes("${")) learnSecret(password);
    const template = convert.text(String(source), names, path);
    return ({ port, ports }) => {
      const addresses = mapValues(ports, (one) => `127.0.0.1:${one}`);
      return String(template({ port, ports, addresses, secret: secrets }));
    };
  }

  const variables = mapValues(env, (source, name) => compile(source, ["env", name]));
  const processes = mapValues(processesIn(written), (source, name) => ({
    script: compile(source, typeof local === "string" ? ["local"] : ["local", name]),
    ...(name === entry && port && { port }),
  }));
  // Otherwise the application would call the store of its own settings, unseen by Whitewater.
  for (const [key, part] of Object.entries({ stores, standIns }))
    for (const name of Object.keys(part).filter((one) => !callees.has(one))) {
      const use = /^\w+$/.test(name) ? `addresses.${name}` : `addresses["${name}"]`;
      const text = `the application does not get this address. Use \${${use}} in \`env\``;
      report(problemAt([key, name], text));
    }
  const steps = [setup].flat().map((source, at) => {
    const path = Array.isArray(setup) ? ["setup", at] : ["setup"];
    return { place: placeOf(path), script: compile(source, path) };
  });
  const existing = Object.entries(stores).flatMap(([name, address]) => {
    const [, host, port] = /^\[?(.*?)\]?:(\d+)$/.exec(String(address)) ?? [];
    return host ? [[name, { host, port: Number(port), place: placeOf(["stores", name]) }]] : [];
  });
  return {
    kind: "local",
    processes,
    entry,
    env: (ports) => mapValues(variables, (fill) => forProxy(fill(ports))),
    inheritedAddresses: () => inheritedAddresses(folderOf(["local"]), env),
    editedFiles: () => editedEnvFiles(folderOf(["local"]), env),
    hasOpenNetwork: network === "open",
    folder: folderOf(["local"]),
    callees: [...callees],
    setup: steps,
    stores: Object.fromEntries(existing),
    containers,
    standIns: mapValues(standIns, ({ routes }) => (log: (line: string) => void) => {
      const provider = new Provider(routes, log);
      return { serve: serveRoutes(provider), ledger: () => provider.ledger() };
    }),
  };
}

/** A MongoDB driver would otherwise leave the proxy for the hosts that a replica set announces. */
function forProxy(value: string): string {
  const [, server, path = "/", query] = /^(mongodb:\/\/[^/?]+)(\/[^?]*)?(\?.*)?$/.exec(value) ?? [];
  // Drivers reject the option for several hosts.
  const isProxy = /(\/\/|@)(127\.0\.0\.1|localhost):\d+$/i.test(server ?? "");
  if (!isProxy || /directConnection=/i.test(value)) return value;
  return `${server}${path}${query ? `${query}&` : "?"}directConnection=true`;
}
