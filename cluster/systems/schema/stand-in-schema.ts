import {
  boolean,
  byName,
  integer,
  key,
  listOf,
  mapping,
  matching,
  text,
} from "../../../workloads/src/yaml/schema.ts";
import { texts } from "./request-schemas.ts";

const name = matching("a name such as payments", "^[A-Za-z][\\w.-]*$");

const route = mapping(
  "a route: a mapping with http",
  {
    http: key(
      matching(
        "a method and a path without a query, such as POST /charges/{id}/refund",
        "^[A-Z]+ /[^?$\\s]*$",
      ),
      "The method and the path. `{name}` matches one segment, which templates see in `params`.",
    ),
    value: key(
      text,
      "An expression that identifies what a request does, such as `${body.order}` for the order that it charges. Whitewater records this value as the request's effect. Without it, only `explore` counts the requests, unless the method is GET, HEAD or OPTIONS.",
    ),
    idempotencyHeader: key(
      text,
      "The name of a header, such as `Idempotency-Key`. A request that repeats an earlier value of this header has no effect, and gets the first response again, even if its body differs. Keys never expire, and a request without the header always takes effect.",
    ),
    atMostOnce: key(
      boolean,
      "Whether it is a finding if the same `value` takes effect twice, as in a double charge. Default: true if the route has an `idempotencyHeader`. Otherwise a repeat after a fault is undecided in `explore`.",
    ),
    status: key(integer(200, 599), "The status of the response.", 200),
    headers: key(texts, "The headers of the response."),
    body: key(
      { title: "a string, or another value that is sent as JSON" },
      "The body of the response. A route's expressions can use `body`, `headers` (in lower case), `params`, `query` and `number`, but not `secret` or `variant`. Read a nested form field as `body['metadata[order]']`. Start a fake token with an expression, as in `${number}-fake`, or Whitewater masks it as a secret. Default: `{}`.",
    ),
  },
  "http",
);

export const standInsSchema = byName(
  "a mapping of stand-ins by the name of their service",
  name,
  mapping(
    "a stand-in: a mapping with routes",
    {
      port: key(integer(1, 60_000), "The port on which the fake service accepts plain HTTP.", 80),
      hosts: key(
        listOf("a list of host names", name),
        "More host names by which the application reaches the fake service. On Kubernetes, the stand-in's name and each of these become a Service, so they cannot contain dots.",
      ),
      routes: key(
        byName("a mapping of routes by name", name, route),
        "The routes of the fake service. The first route that matches a request serves that request.",
      ),
    },
    "routes",
  ),
);
