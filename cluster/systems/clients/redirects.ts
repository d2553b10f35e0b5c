import type { Address, NodeName } from "../../interfaces/node-env.ts";
import type { SystemFile } from "../system-file.ts";
import type { ClientRequest, Connections } from "./connections.ts";
import type { Cookies } from "./cookies.ts";
import type { TextOutcome, TextRequest } from "./exchange-text.ts";
import type { Answer } from "./http-messages.ts";

/** How the requests of one operation reach the system. They go to no other address, whatever a redirect says. */
export type Channel = {
  readonly system: SystemFile;
  readonly connections: Connections;
  readonly addresses: Readonly<Record<NodeName, Address>>;
  readonly nodes: readonly NodeName[];
  /** The deadline, on the clock of `performance.now`. */
  readonly untilMs: number;
};

/** The last exchange of a request and its redirects. */
export type Visit = {
  readonly outcome: TextOutcome;
  readonly node: NodeName;
  /** What that exchange asked for. Null for a line over TCP. */
  readonly url: URL | null;
  /** The target of a redirect that was not followed. */
  readonly next: URL | null;
  /** Why a redirect to another address was not followed. It quotes only the host, because the rest may hold a token. */
  readonly hint?: string;
  /** Whether a redirect turned a write into a GET. The outcome is then that of the next page, and not of the write. */
  readonly isAfterWrite: boolean;
};

/** Called after each request that was sent or tried, including those that follow a redirect. */
export type OnExchange = (
  node: NodeName,
  request: ClientRequest,
  outcome: TextOutcome,
  tookMs: number,
) => void;

type Visitor = {
  readonly onExchange?: OnExchange | undefined;
  readonly cookies: Cookies | undefined;
  readonly stopsAt: (redirect: Answer, next: URL) => boolean;
};

export const redirectsMax = { toNodes: 3, ofUsers: 10 };

/** Sends a request. Users follow redirects within the system as a browser does. Other clients only repeat the request at another node. */
export async function visit(
  channel: Channel,
  first: NodeName,
  asked: ClientRequest,
  { cookies, stopsAt, onExchange }: Visitor,
): Promise<Visit> {
  const { system, connections, addresses, untilMs } = channel;
  const isUser = system.logIn?.hasUsers === true;
  let [node, request, isAfterWrite] = [first, asked, false];
  let location: string | undefined;
  for (let left = isUser ? redirectsMax.ofUsers : redirectsMax.toNodes; ; left--) {
    const address = addresses[node];
    if (address === undefined) throw new RangeError(`no node ${node}`);
    const sent = isUser && cookies && "path" in request ? cookies.addTo(request) : request;
    const startMs = performance.now();
    const answer = await connections.exchange(node, address, sent, Math.max(untilMs - startMs, 0));
    onExchange?.(node, sent, answer, performance.now() - startMs);
    if (answer.kind !== "answer" || "line" in request)
      return { outcome: answer, node, url: null, next: null, isAfterWrite };
    cookies?.takeFrom(answer, request.path);
    const url = isUser ? urlOf(request, address, system) : null;
    const next = targetOf(answer, url);
    // The page after a form often has the new object's id only in its address.
    location = answer.headers.location ?? location;
    const outcome =
      isUser && location ? { ...answer, headers: { ...answer.headers, location } } : answer;
    const target = next && (isSameSite(next, url, system) ? node : nodeAt(next, channel));
    if (next && !target) {
      const hint = `redirect not followed, because ${next.host} is not a known address of a node`;
      return { outcome, node, url, next, isAfterWrite, hint };
    }
    if (!next || !target || left === 0 || (isUser && stopsAt(answer, next)))
      return { outcome, node, url, next, isAfterWrite };
    node = target;
    if (!isUser) continue;
    const following = redirected(request, answer, next);
    isAfterWrite ||= following.method !== request.method;
    request = following;
  }
}

function urlOf({ path, headers }: TextRequest, { host, port }: Address, { tls }: SystemFile): URL {
  const scheme = tls === null ? "http" : "https";
  const own = host.includes(":") ? `[${host}]:${port}` : `${host}:${port}`;
  const named = `${scheme}://${headers["host"] ?? own}${path}`;
  return new URL(URL.canParse(named) ? named : `${scheme}://${own}${path}`);
}

/** Without a `base`, only a redirect that can name another node counts. */
function targetOf({ status, headers: { location } }: Answer, base: URL | null): URL | null {
  const statuses = base === null ? [301, 307, 308] : [301, 302, 303, 307, 308];
  if (location === undefined || !statuses.includes(status ?? 0)) return null;
  return URL.canParse(location, base?.href) ? new URL(location, base?.href) : null;
}

/** A container does not know its published port, so it may call itself `localhost` with its own. */
function isSameSite(next: URL, url: URL | null, { deployment }: SystemFile): boolean {
  if (url === null) return false;
  const plans = [
    ...(deployment.kind === "containers"
      ? [deployment, ...Object.values(deployment.ofRole ?? {})]
      : []),
    ...(deployment.kind === "kubernetes"
      ? [...deployment.roles, ...Object.values(deployment.services)]
      : []),
  ];
  const isLocal = next.hostname === "localhost" || next.hostname === url.hostname;
  return isLocal && (next.port === url.port || plans.some(({ port }) => port === portOf(next)));
}

function portOf({ port, protocol }: URL): number {
  return Number(port || (protocol === "https:" ? 443 : 80));
}

/** Users stay with the entry of an application. Other clients can reach every node, including the spares. */
export function nodeAt(next: URL, channel: Channel): NodeName | undefined {
  const { deployment, logIn } = channel.system;
  const nodes = logIn?.hasUsers ? channel.nodes : Object.keys(channel.addresses);
  const { hostname } = next;
  if (deployment.kind === "containers") {
    const places = deployment.topology?.places ?? {};
    return nodes.find((node) => node === hostname || places[node]?.aliases.includes(hostname));
  }
  if (deployment.kind === "kubernetes") {
    const name = hostname.replace(/\.[\w-]+\.svc(\..+)?$/, "");
    return nodes.find((node) => (deployment.services[node]?.name ?? node) === name);
  }
  if (deployment.kind === "local") return undefined;
  const { addresses } = deployment;
  return nodes.find(
    (node) => addresses[node]?.host === hostname && addresses[node].port === portOf(next),
  );
}

/** A 301 keeps the method, unlike in a browser: a GET of the moved page would acknowledge a write that never happened. */
function redirected(request: TextRequest, { status }: Answer, next: URL): TextRequest {
  const path = next.pathname + next.search;
  if (status !== 302 && status !== 303) return { ...request, path };
  const { "content-type": _type, "content-length": _length, ...headers } = request.headers;
  return { method: "GET", path, headers, body: null };
}
