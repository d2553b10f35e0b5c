import type { NamedCall } from "../../../interfaces/named-calls.ts";
import { accessOf, clip, shapeOf, shortName, withoutSuffixes } from "./shapes.ts";

const safeMethods = ["GET", "HEAD", "OPTIONS", "PROPFIND", "QUERY"];
/** Elasticsearch and OpenSearch take their queries by POST. */
const searches = /\/_(m?search|count|mget)$/;
const awsReads = /^((Batch|Transact)?Get|List|Describe|Query$|Scan$)/;
const graphql = /"query"\s*:\s*"(?:\s|\\[nrt])*(?:(query|mutation)\b ?(\w{0,60})|\{)/;

/** The action of an AWS or GraphQL request is in its text only, because users' baselines have the name without it. */
export function nameRequest(
  method: string,
  target: string,
  awsTarget: string | undefined,
  body: string,
): NamedCall {
  const path = target.replace(/[?#].*/, "") || "/";
  const route = `${method} ${shapeOf(path)}`;
  const [, awsAction = ""] = /\.([A-Za-z]{1,60})$/.exec(awsTarget ?? "") ?? [];
  // Any other service may store a query that it gets.
  const [operation, type = "query", name = ""] =
    (/g(raph)?ql/i.test(path) && graphql.exec(body)) || [];
  const action = operation ? `${type} ${withoutSuffixes(name)}`.trim() : awsAction;
  const isRead =
    safeMethods.includes(method) ||
    (method === "POST" && searches.test(path)) ||
    awsReads.test(awsAction) ||
    // A batch or a document may have several operations.
    (operation !== undefined && !body.includes("mutation"));
  return {
    ...accessOf(method, shapeOf(path)),
    name: shortName(route),
    text: clip(action ? `${route} (${action})` : route),
    kind: isRead ? "read" : "write",
    error: "unavailable",
  };
}
