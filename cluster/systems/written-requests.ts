// Lists the requests of a system file before they are compiled, each with its path in the YAML for error messages.
import type { Path } from "../../workloads/src/yaml/diagnostic.ts";
import { writtenOperations } from "./custom-operations.ts";
import type { OperationConfig, PartConfig, RequestConfig, SystemConfig } from "./system-config.ts";

export type PlacedRequest = readonly [request: PartConfig, path: Path];

/** The lists of requests in an operation: one for each kind of step, or its only one under the name "". Null for a single request. */
export function listsIn(
  operation: OperationConfig,
  path: Path,
): Map<string, PlacedRequest[]> | null {
  const { requests, steps, isList } = operation;
  const placed = (written: PartConfig | readonly PartConfig[], at: Path): PlacedRequest[] =>
    Array.isArray(written)
      ? written.map((one, index) => [one, [...at, index]])
      : [[written as PartConfig, at]];
  if (steps !== undefined)
    return new Map(
      Object.entries(steps).map(([f, one]) => [f, placed(one, [...path, "steps", f])]),
    );
  if (requests !== undefined)
    return new Map([["", placed(requests, isList ? path : [...path, "requests"])]]);
  return operation.transaction ? new Map([["", [[operation, path]]]]) : null;
}

export function requestsIn(operation: OperationConfig, path: Path): PlacedRequest[] {
  return [...(listsIn(operation, path)?.values() ?? [[[operation, path] as const]])].flat();
}

/** The values of the keys that decide what a request or a command step sends. */
export function sentParts(
  request: RequestConfig & Pick<OperationConfig, "requests" | "env">,
): unknown[] {
  const { http, tcp, sql, redis, requests, headers, body, form, env } = request;
  return [http, tcp, sql, redis, requests, headers, body, form, env];
}

/** The requests of a file that are in SQL or Redis's protocol. */
export function writtenStatements(written: SystemConfig): PlacedRequest[] {
  const probes = [written, ...Object.values(written.roles ?? {})].flatMap((part) =>
    (["leader", "ready"] as const).map((key): PlacedRequest => [part[key] || {}, [key]]),
  );
  return writtenOperations(written)
    .flatMap(([f, operation]) => requestsIn(operation, ["operations", f]))
    .concat(probes)
    .filter(([{ sql, redis }]) => (sql ?? redis) !== undefined);
}
