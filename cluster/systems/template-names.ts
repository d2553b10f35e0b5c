import type { Path } from "../../workloads/src/yaml/diagnostic.ts";
import { globalNames } from "../../workloads/src/yaml/expressions.ts";
import { canBeVariable } from "./compile-template.ts";
import type { RequestConfig, SystemConfig } from "./system-config.ts";

/** The names that templates can use when a node is created. */
export const placeNames: readonly string[] = [
  "node",
  "nodes",
  "index",
  "first",
  "others",
  "address",
  "ip",
  "secret",
];
/** The names available in a request. */
export const askNames: readonly string[] = [...placeNames, "key", "value", "version", "token"];
export const lookupNames: readonly string[] = [...askNames, "result"];
export const pageNames: readonly string[] = ["page", "offset", "cursor"];
export const listNames: readonly string[] = [...askNames, ...pageNames];
/** The names available in `explore.reads`, besides those of the operations. */
export const readNames: readonly string[] = [...placeNames, "key", "token", "page", "offset"];
/** The variables that every response adds. */
export const responseFields: readonly string[] = ["status", "headers", "body"];
/** The names available when a response is read. */
export const answerNames: readonly string[] = [...askNames, ...responseFields];

/** What the response to this request adds. Only statements have the last three, so steps may have these names. */
export function responseNames({ sql, redis }: RequestConfig): string[] {
  return [...responseFields, ...((sql ?? redis) ? ["rows", "count", "error"] : [])];
}

/** Whether some template gives this name a meaning of its own. */
export function isBuiltInName(name: string): boolean {
  const others = ["result", "user", "cookies", "role", "roles", "zone", "variant", "outside"];
  return globalNames.has(name) || answerNames.includes(name) || others.includes(name);
}

/** The variables that a session gives to operations. */
export function sessionNames({ users, auth }: SystemConfig): string[] {
  if (users === undefined) return auth === undefined ? [] : ["cookies"];
  const named = [users.signUp ?? [], users.login ?? []]
    .flat()
    .flatMap(({ name = [], values = {} }) => [name, Object.keys(values)].flat());
  return ["user", "cookies", ...named.filter(canBeVariable)];
}

/** The names that `as` gives to users. */
export function userNames({ operations, explore }: SystemConfig): string[] {
  const requests = [...Object.values(operations), ...(explore?.reads ?? [])];
  const names = requests.flatMap((one) => [Object(one).as, Object(one).eventually?.as]);
  return [...new Set(names)].filter((name) => name && !isBuiltInName(name) && canBeVariable(name));
}

/** The variables that the file itself adds to the template at this path. */
export function declaredNames(written: SystemConfig, [key, f]: Path): string[] {
  if (key === "explore") {
    const names = Object.keys(written.operations).filter((name) => !isBuiltInName(name));
    return [...sessionNames(written), ...userNames(written), ...names.filter(canBeVariable)];
  }
  if (key !== "operations" && key !== "headers") return [];
  const journeys = key === "operations" ? Object.values(written.journeys ?? {}) : [];
  const steps = journeys.find((all) => all.some(({ name }) => name === f)) ?? [];
  const users = key === "operations" ? userNames(written) : [];
  return [
    ...sessionNames(written),
    ...users,
    ...steps.map(({ name }) => name).filter(canBeVariable),
    "mode",
  ];
}
