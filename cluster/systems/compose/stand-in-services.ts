// Runs each stand-in, which is a fake outside service such as a payment provider, as one more Compose service.
import { Document } from "yaml";
import { listIn, type Mapping, mappingIn } from "../../../workloads/src/yaml/yaml-source.ts";
import type { NodeContainer, StartsAfter } from "../../interfaces/container.ts";
import { type StandIn, type StandIns, standInFiles } from "../../interfaces/stand-ins.ts";
import { mapValues } from "../../interfaces/utilities/callbacks.ts";
import type { Service } from "./convert-service.ts";
import { networksOf } from "./networks.ts";

/** A Compose file that adds a service for each stand-in. One that replaces a service keeps the names by which callers reach it. */
export function composeFileOf(standIns: StandIns, written: Mapping): string {
  const file = new Document();
  const services = mapValues(standIns, ({ hosts = [] }, name) => {
    const { container_name, hostname, networks } = mappingIn(written[name]);
    const [first = ""] = networksOf({
      written: mappingIn(written[name] ?? Object.values(written)[0]),
    });
    const joined = mappingIn(mappingIn(networks)[first]);
    const aliases = [...listIn(joined["aliases"]), ...hosts];
    const service = file.createNode({
      container_name,
      hostname,
      image: "stand-in",
      entrypoint: ["node", standInFiles.program],
      healthcheck: { test: ["CMD", "test", "-e", standInFiles.ready], interval: "10s" },
      networks: { ...mappingIn(networks), [first]: { ...joined, aliases } },
    });
    return Object.assign(service, { tag: "!override" });
  });
  file.set("services", services);
  return String(file);
}

/** Adds what a Compose file cannot say: Whitewater's own image, which replaces the placeholder above, and its program. */
export function asStandIn(service: Service, standIn: StandIn | undefined): Service {
  if (standIn === undefined) return service;
  return {
    ...service,
    image: { packages: [] },
    container: { ...service.container, ...standInProgram(standIn) },
  };
}

export function standInProgram(standIn: StandIn): Pick<NodeContainer, "files" | "bundled"> {
  const files = { [standInFiles.routes]: Buffer.from(JSON.stringify(standIn)) };
  const bundled = {
    module: "applications/files/stand-ins/stand-in-main",
    to: standInFiles.program,
  };
  return { files, bundled };
}

type Waits = ReadonlyMap<string, readonly StartsAfter[]>;

/** An outside service is up before the application starts. */
export function afterStandIns(waits: Waits, standIns: StandIns): Waits {
  const first = Object.keys(standIns).map((name) => ({ name, until: "healthy" }) as const);
  return new Map(
    [...waits].map(([name, own]) => [
      name,
      Object.hasOwn(standIns, name) ? own : [...first, ...own],
    ]),
  );
}
