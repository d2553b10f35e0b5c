import {
  boolean,
  integer,
  key,
  mapping,
  type Schema,
  text,
} from "../../../workloads/src/yaml/schema.ts";
import { texts } from "./request-schemas.ts";

const name = {
  title: "a name such as payments",
  type: "string",
  pattern: "^[A-Za-z][\\w.-]*$",
} as const;

function byName<const S extends Schema>(title: string, additionalProperties: S) {
  return {
    title,
    type: "object",
    minProperties: 1,
    propertyNames: name,
    additionalProperties,
  } as const;
}

const route = mapping(
  "a route: a mapping with http",
  {
    http: key(
      {
        title: "a method and a path without a query, such as POST /charges/{id}/refund",
        type: "string",
        pattern: "^[A-Z]+ /[^?$\\s]*$",
      },
      "The method and the path. `{name}` matches one segment, which templates see in `params`.",
    ),
    value: key(
      text,
      "An expression that identifies what a request does, such as `${body.order}` for the order that it charges. Whitewater records this value as the request's effect. Without it, only `explore` counts the requests, unless the method is GET, HEAD or OPTIONS.",
    ),
    idempotencyHeader: key(
      text,
      "The name of a header, such as `Idempotency-Key`. A request that repeats an earlier value of this header has no effect, and gets the first response again.",
    ),
    atMostOnce: key(
      boolean,
      "Whether it is a finding if the same `value` takes effect twice, as in a double charge. Default: true if the route has an `idempotencyHeader`. Otherwise a repeat after a fault is undecided in `explore`.",
    ),
    status: key(integer(200, 599), "The status of the response.", 200),
    headers: key(texts, "The headers of the response."),
    body: key(
      { title: "a string, or another value that is sent as JSON" },
      "The body of the response. Default: `{}`.",
    ),
  },
  "http",
);

export const standInsSchema = byName(
  "a mapping of stand-ins by the name of their service",
  mapping(
    "a stand-in: a mapping with routes",
    {
      port: key(integer(1, 60_000), "The port on which the fake service accepts plain HTTP.", 80),
      hosts: key(
        { title: "a list of host names", type: "array", items: name },
        "More host names by which the application reaches the fake service.",
      ),
      routes: key(
        byName("a mapping of routes by name", route),
        "The routes of the fake service. The first route that matches a request serves that request.",
      ),
    },
    "routes",
  ),
);
