import { listIn } from "../../../workloads/yaml/yaml-source.ts";
import type { ComposeSource } from "./compose-source.ts";
import { convertService, type Service } from "./convert-service.ts";
import { dependenciesOf } from "./starts-after.ts";

/**
 * The services that run next to the nodes: those without a profile, those with a profile of a node or of
 * `COMPOSE_PROFILES`, and those that a running service requires.
 */
export function chooseSideServices(
  source: ComposeSource,
  nodes: readonly Service[],
  ignored: readonly string[],
): Service[] {
  const profilesOf = (name: string): string[] =>
    listIn(source.read("services", name, "profiles")).map(String);
  const active = [
    ...(source.variable("COMPOSE_PROFILES") ?? "").split(",").map((name) => name.trim()),
    ...nodes.flatMap(({ name }) => profilesOf(name)),
  ];
  const isEnabled = (name: string): boolean => {
    const profiles = profilesOf(name);
    return profiles.length === 0 || [...profiles, "*"].some((one) => active.includes(one));
  };
  const requiredBy = (service: Service): string[] =>
    dependenciesOf(service).flatMap(({ name, isOptional }) => (isOptional ? [] : name));
  const candidates = source
    .names("services")
    .filter((name) => !ignored.includes(name) && !nodes.some((node) => node.name === name));
  const wanted = new Set([...candidates.filter(isEnabled), ...nodes.flatMap(requiredBy)]);
  const chosen: Service[] = [];
  // The loop also visits the names that it adds.
  for (const name of wanted) {
    if (!candidates.includes(name)) continue;
    // The nodes may do without a service that cannot run as it is written.
    const service = source.attempt(
      () => convertService(source, name, ignored),
      ({ message }) => source.note(["services", name], `${name} is ignored: ${message}`),
    );
    if (service === null) continue;
    chosen.push(service);
    for (const other of requiredBy(service)) wanted.add(other);
  }
  return chosen;
}
