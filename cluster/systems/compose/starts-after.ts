import type { Path } from "../../../workloads/src/yaml/diagnostic.ts";
import { isMapping, listIn, mappingIn } from "../../../workloads/src/yaml/yaml-source.ts";
import type { StartsAfter } from "../../interfaces/container.ts";
import type { ComposeSource } from "./compose-source.ts";
import type { Service } from "./convert-service.ts";

const conditions: ReadonlyMap<string, StartsAfter["until"]> = new Map([
  ["service_started", "started"],
  ["service_healthy", "healthy"],
  ["service_completed_successfully", "ended"],
]);

type Dependency = {
  readonly name: string;
  readonly condition: string;
  readonly isOptional: boolean;
  readonly path: Path;
};

/** From `depends_on`, and from `links`, which imply the same order. */
export function dependenciesOf({ name: service, written }: Service): Dependency[] {
  const { depends_on: others, links } = written;
  const entry = (name: unknown, how: unknown, ...steps: Path) => ({
    name: String(name),
    how,
    steps,
  });
  const entries = isMapping(others)
    ? Object.entries(others).map(([name, how]) => entry(name, how, "depends_on", name))
    : listIn(others).map((name, at) => entry(name, {}, "depends_on", at));
  const linked = listIn(links).map((link, at) =>
    entry(String(link).split(":")[0], {}, "links", at),
  );
  return [...entries, ...linked]
    .filter(({ name }, at, all) => all.findIndex((other) => other.name === name) === at)
    .map(({ name, how, steps }) => {
      const { condition = "service_started", required } = mappingIn(how);
      const path = ["services", service, ...steps];
      return { name, condition: String(condition), isOptional: required === false, path };
    });
}

/** What each service waits for, by its name. Reports cycles, and every dependency on a service that does not run. */
export function readStartsAfter(
  source: ComposeSource,
  services: readonly Service[],
): ReadonlyMap<string, readonly StartsAfter[]> {
  const running = new Set(services.map(({ name }) => name));
  const waitOf = ({ name, condition, isOptional, path }: Dependency): StartsAfter[] => {
    const until = conditions.get(condition);
    if (until === undefined) {
      const message = `condition: expected ${[...conditions.keys()].join(" or ")}, got ${condition}`;
      source.refuse([...path, "condition"], message);
    }
    if (running.has(name)) {
      return [{ name, until: until ?? "started", ...(isOptional && { isOptional }) }];
    }
    const why = source.names("services").includes(name)
      ? "is not started"
      : "is not a service of this file";
    source.note(path, `${path[2]}: the dependency on ${name} is dropped, because ${name} ${why}`);
    return [];
  };
  const waits = new Map(
    services.map((service) => [service.name, dependenciesOf(service).flatMap(waitOf)]),
  );
  for (const service of services) {
    const { name } = service;
    const first = dependenciesOf(service).find((other) => reaches(waits, other.name, name));
    if (first !== undefined)
      source.refuse(first.path, `${first.path[2]}: ${name} has a circular dependency`);
  }
  return waits;
}

function reaches(
  waits: ReadonlyMap<string, readonly StartsAfter[]>,
  from: string,
  to: string,
  seen: Set<string> = new Set(),
): boolean {
  if (seen.has(from)) return false;
  seen.add(from);
  const next = waits.get(from) ?? [];
  return next.some(({ name }) => name === to || reaches(waits, name, to, seen));
}
