import { isIP } from "node:net";

/**
 * Whether a request with this `Host` was meant for this server. This prevents DNS rebinding, in which a foreign page's name is
 * made to resolve to this machine.
 *
 * Loopback names and the bound address are allowed. A server bound to all addresses allows any IP address, because an address
 * cannot be rebound. The port is ignored, because a tunnel may use another.
 */
export function isAllowedHost(header: string | undefined, bound: string): boolean {
  const name = hostName(header ?? "");
  if (name === null) return false;
  if (["localhost", "127.0.0.1", "::1"].includes(name)) return true;
  if (name === bound.toLowerCase()) return true;
  return (bound === "0.0.0.0" || bound === "::") && isIP(name) !== 0;
}

/**
 * Whether the browser marks this as a background request from another site. That site could not read the response, but could
 * keep the server busy. Following a link to this server is allowed.
 */
export function isForeign(
  headers: Readonly<Record<string, string | string[] | undefined>>,
): boolean {
  const site = headers["sec-fetch-site"];
  if (site === undefined || site === "same-origin" || site === "none") return false;
  return headers["sec-fetch-mode"] !== "navigate" || headers["sec-fetch-dest"] !== "document";
}

/** A loopback address is unreachable from other machines. */
export function isLoopback(host: string): boolean {
  return host === "localhost" || host === "::1" || /^127(\.\d{1,3}){3}$/.test(host);
}

/** The lowercase host without its port and brackets. */
function hostName(header: string): string | null {
  const match = /^(?:\[([0-9a-fA-F:.]+)\]|([^:[\]@/\s]+))(?::\d{1,5})?$/.exec(header);
  return match === null ? null : (match[1] ?? match[2] ?? "").toLowerCase();
}
