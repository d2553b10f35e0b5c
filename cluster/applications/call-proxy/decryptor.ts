import { once } from "node:events";
import type { Socket } from "node:net";
import { connect, createSecureContext, type SecureContext, TLSSocket } from "node:tls";
import { makeCertificate } from "./certificate.ts";
import type { TlsRequest } from "./protocol.ts";

export type Sockets = { readonly caller: Socket; readonly callee: Socket };

const probeTimeoutMs = 5000;
/** It is made when the first connection needs it, and never leaves this process. */
let ownIdentity: SecureContext | undefined;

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
    const areOpen = [caller, callee].every((one) => one.readable && one.writable);
    if (issuer === undefined || !request.isUnverified(issuer) || !areOpen) return undefined;
    // The callee may accept old clients, so the proxy must too.
    ownIdentity ??= createSecureContext({
      ...makeCertificate("Whitewater call proxy"),
      minVersion: "TLSv1",
      ciphers: "DEFAULT:@SECLEVEL=0",
    });
    return {
      caller: new TLSSocket(caller, { isServer: true, secureContext: ownIdentity }),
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
