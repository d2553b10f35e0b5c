import { mappingIn } from "../../../workloads/src/yaml/yaml-source.ts";
import type { HealthCheck } from "../../interfaces/container.ts";
import type { ComposeSource } from "./compose-source.ts";
import type { Service } from "./convert-service.ts";
import { readDuration } from "./units.ts";

const durations = {
  interval: "everyMs",
  timeout: "withinMs",
  start_period: "startPeriodMs",
  start_interval: "startEveryMs",
} as const;

/** Null: the image's own check applies. A check runs only if a service waits for it, because it adds load to a node. */
export function healthOf(
  source: ComposeSource,
  { name, written }: Service,
  isWaitedFor: boolean,
): HealthCheck | null {
  if (written["healthcheck"] === undefined) return null;
  const path = ["services", name, "healthcheck"];
  const check = mappingIn(written["healthcheck"]);
  const { test, retries, disable } = check;
  const [kind, ...rest] = Array.isArray(test) ? test.map(String) : ["CMD-SHELL", String(test)];
  if (disable === true || kind === "NONE") return { command: null };
  if (!isWaitedFor) {
    source.note(path, "healthcheck is not run, because no service waits for it");
    return null;
  }
  if (kind !== "CMD" && kind !== "CMD-SHELL") {
    const message = `test: expected a string, or a list that begins with CMD or CMD-SHELL, got ${kind}`;
    source.refuse([...path, "test"], message);
  }
  const times = Object.entries(durations).flatMap(([key, field]) => {
    if (check[key] === undefined) return [];
    const ms = readDuration(check[key]);
    if (ms !== null) return [[field, ms]];
    source.refuse([...path, key], `${key}: expected a duration such as 10s, got ${check[key]}`);
    return [];
  });
  if (retries !== undefined && !/^\d+$/.test(String(retries))) {
    source.refuse([...path, "retries"], `retries: expected a whole number, got ${retries}`);
  }
  return {
    ...(test == null ? {} : { command: kind === "CMD" ? rest : { script: rest.join(" ") } }),
    ...(retries === undefined ? {} : { retries: Number(retries) }),
    ...Object.fromEntries(times),
  };
}

/** About how long Docker, with its defaults, lets a container take before it calls the container unhealthy. */
export function healthyWithinMs(health: HealthCheck | null): number {
  if (health === null || health.command === null) return 0;
  const { startPeriodMs = 0, everyMs = 30_000, withinMs = 30_000, retries = 3 } = health;
  return startPeriodMs + retries * everyMs + withinMs;
}
