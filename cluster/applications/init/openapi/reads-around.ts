// Writes `explore.reads`. A wrong guess costs only time, because it gets the same error in every trial.

import type { Request } from "../steps.ts";
import { buildRequest, type RequestValues } from "./build-request.ts";
import type { Endpoint } from "./endpoints.ts";
import { listOf, readingOf } from "./find-in-list.ts";
import type { Resource } from "./resources.ts";

/** An object that a step creates, with the expressions for the parameters of its path and of its parent's. */
export type KnownObject = {
  readonly resource: Resource;
  readonly ids: readonly string[];
  readonly parentIds: readonly string[];
  /** Whether it exists only for the sake of another object. */
  readonly isNeeded: boolean;
};

/** Each trial sends each read twice. */
const subResourcesMax = 4;

/** The object, its list, and the sub-resources with the most operations. A request without headers is one line. */
export function readsAround(
  { resource, ids, parentIds, isNeeded }: KnownObject,
  endpoints: readonly Endpoint[],
  query: RequestValues["query"] = [],
): (string | Request)[] {
  const { read } = resource;
  const values = { query, notes: new Set<string>() };
  const sizeOf = ({ shape }: Endpoint) =>
    endpoints.filter((one) => one.shape.startsWith(shape)).length;
  const inner = endpoints
    .filter(
      ({ method, shape }) =>
        !isNeeded &&
        method === "GET" &&
        shape.replace(/\/[\w-]+$/, "") === read.shape &&
        shape !== read.shape,
    )
    .filter(({ parameters }) => !parameters.some((one) => one["in"] === "query" && one["required"]))
    .sort((a, b) => sizeOf(b) - sizeOf(a))
    .slice(0, subResourcesMax);
  const requests = [read, ...inner].map((one) => buildRequest(one, { ...values, ids }));
  const list = isNeeded ? undefined : listOf(resource);
  if (list) {
    const paged = readingOf(list, { ...values, ids: parentIds });
    // A snapshot follows no cursor.
    requests.push(
      "next" in paged ? buildRequest(list.endpoint, { ...values, ids: parentIds }) : paged,
    );
  }
  return requests.map(({ http, headers }) => (headers ? { http, headers } : http));
}
