// Lets the proxy read MySQL's TLS connections, but only for clients that do not verify the server's certificate.
import { once } from "node:events";
import type { Socket } from "node:net";
import { connect, createSecureContext, type SecureContext, TLSSocket } from "node:tls";
import type { TlsRequest } from "./protocol.ts";

export type Sockets = { readonly caller: Socket; readonly callee: Socket };

const probeTimeoutMs = 5000;
/** It is made when the first connection needs it, and never leaves this process. */
let ownIdentity: Promise<SecureContext> | undefined;

/** Stands in the middle of the TLS connections to one destination. */
export class Decryptor {
  readonly #probe: () => Socket;
  #issuer: Promise<string | undefined> | undefined;

  constructor(probe: () => Socket) {
    this.#probe = probe;
  }

  /** Returns the sockets that carry the plain text, or undefined if TLS must pass untouched. */
  async open({ caller, callee }: Sockets, request: TlsRequest): Promise<Sockets | undefined> {
    this.#issuer ??= this.#readIssuer(request.bytes);
    const issuer = await this.#issuer;
    if (issuer === undefined) this.#issuer = undefined;
    if (issuer === undefined || !request.isUnverified(issuer)) return undefined;
    ownIdentity ??= makeIdentity();
    const secureContext = await ownIdentity;
    if (![caller, callee].every((one) => one.readable && one.writable)) return undefined;
    return {
      caller: new TLSSocket(caller, { isServer: true, secureContext }),
      callee: connect({ socket: callee, rejectUnauthorized: false }),
    };
  }

  /** This takes a connection of its own, because a handshake on the caller's connection could not be undone. */
  async #readIssuer(request: Buffer): Promise<string | undefined> {
    const socket = this.#probe();
    const signal = AbortSignal.timeout(probeTimeoutMs);
    try {
      await once(socket, "data", { signal });
      socket.write(request);
      const secured = connect({ socket, rejectUnauthorized: false }).on("error", () => {});
      await once(secured, "secureConnect", { signal });
      return `${secured.getPeerCertificate().issuer.CN}`;
    } catch {
      return undefined;
    } finally {
      socket.destroy();
    }
  }
}

/** A self-signed certificate is enough, because only clients that verify nothing get it. */
async function makeIdentity(): Promise<SecureContext> {
  const { generate } = await import("selfsigned");
  const subject = [{ name: "commonName", value: "Whitewater call proxy" }];
  const { cert, private: key } = await generate(subject, { algorithm: "sha256" });
  // The callee may accept old clients, so the proxy must too.
  return createSecureContext({ cert, key, minVersion: "TLSv1", ciphers: "DEFAULT:@SECLEVEL=0" });
}
