import type { Finding, Path } from "../../workloads/yaml/finding.ts";
import type { WrittenSystem } from "./written-system.ts";

/** Each request uses either HTTP or TCP. Only HTTP has headers, a body, and a status that gives the outcome. */
export function* checkRequests({
  operations,
  leader,
  tls,
  auth,
}: WrittenSystem): Generator<Finding> {
  const asked = Array.isArray(operations) ? [] : Object.entries(operations);
  for (const [f, request] of asked) {
    const path = ["operations", f];
    yield* checkQuestion(request, path);
    if (request.tcp === undefined || request.ok !== undefined) continue;
    const message = `${f}: a line has no status: expected ok, which tells that it happened, such as ok: "\${body === 'OK'}"`;
    yield { path, message, at: "key" };
  }
  if (auth !== undefined && Array.isArray(operations)) {
    const message = "auth: it goes with requests; a client program logs in by itself";
    yield { path: ["auth"], message, at: "key" };
  }
  const isLine = asked.some(([, request]) => request.tcp !== undefined);
  if (isLine && tls !== undefined && tls !== false) {
    const message = "tls: it goes with http; lines over TCP are sent in the clear";
    yield { path: ["tls"], message, at: "key" };
  }
  if (leader !== undefined) yield* checkQuestion(leader, ["leader"]);
}

function* checkQuestion(
  request: Readonly<Partial<Record<"http" | "tcp" | "headers" | "body", unknown>>>,
  path: Path,
): Generator<Finding> {
  const name = path.at(-1);
  const { http, tcp } = request;
  if ((http === undefined) === (tcp === undefined)) {
    const got = http === undefined ? "neither" : "both";
    const message = `${name}: expected http: GET /keys/\${key}, or tcp: GET \${key}, got ${got}`;
    yield { path, message, at: "key" };
  }
  if (
    typeof tcp === "string" &&
    tcp
      .replaceAll(/\$\{[\s\S]*?\}/g, "")
      .trim()
      .includes("\n")
  ) {
    const message = `${name}: expected one line, which is answered by one line; a protocol of several takes a client program (npx whitewater init system --from program)`;
    yield { path: [...path, "tcp"], message };
  }
  for (const key of ["headers", "body"] as const) {
    if (tcp === undefined || request[key] === undefined) continue;
    const message = `${name}: ${key} go with http; all that a line says is in tcp`;
    yield { path: [...path, key], message, at: "key" };
  }
}
