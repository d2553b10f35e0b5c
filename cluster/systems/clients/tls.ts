import { X509Certificate } from "node:crypto";
import { Agent } from "node:https";
import { isIP } from "node:net";
import { type ConnectionOptions, checkServerIdentity } from "node:tls";
import type { NodeName } from "../../interfaces/node-env.ts";

/** The TLS settings for connections to nodes. Certificates and keys are in PEM format. */
export type Tls = {
  /** The CA that signed the nodes' certificates. Null: use this machine's trusted CAs. */
  readonly ca: Buffer | null;
  /** The client certificate, for nodes that require one. */
  readonly cert: Buffer | null;
  readonly key: Buffer | null;
  /** The name that a node's certificate must match. */
  readonly nameOf: (node: NodeName) => string;
};

/** The error for a node whose certificate has expired. */
export const expired = "certificate has expired";

/** The expiry date of a file's first certificate. Null if there is none, or it is valid until `byMs` (Unix time). */
export function findExpiry(pem: Buffer, byMs: number = Date.now()): Date | null {
  if (!pem.includes("BEGIN CERTIFICATE")) return null;
  const end = new Date(new X509Certificate(pem).validTo);
  return end.getTime() < byMs ? end : null;
}

/** A keep-alive agent. Pass `optionsFor` the node with each request. */
export function createTlsAgent({ ca, cert, key }: Tls): Agent {
  return new Agent({
    keepAlive: true,
    ...(ca && { ca }),
    ...(cert && { cert }),
    ...(key && { key }),
  });
}

/** Verifies the certificate and not the address, because there may be a proxy in between. */
export function optionsFor(
  { nameOf }: Tls,
  node: NodeName,
): Pick<ConnectionOptions, "servername" | "checkServerIdentity"> {
  const name = nameOf(node);
  return {
    servername: isIP(name) === 0 ? name : "",
    checkServerIdentity: (_address, certificate) => checkServerIdentity(name, certificate),
  };
}
