// To read a database's calls, the proxy declines or decrypts TLS. If the peers refuse that, later connections keep their TLS.

/** What the connections to one destination have shown about its need for untouched TLS. */
export type TlsPolicy = {
  isRequired: boolean;
  toleratedFailures: number;
  onRefused?: (() => void) | undefined;
};

/** A client that prefers TLS sends the same bytes as one that requires or verifies it. Only an attempt tells them apart. */
export class TlsAttempt {
  readonly #policy: TlsPolicy;
  #isPending = false;

  constructor(policy: TlsPolicy) {
    this.#policy = policy;
  }

  /** Call this before declining or decrypting. Returns false if TLS must pass instead. */
  begin(): boolean {
    this.#isPending = !this.#policy.isRequired;
    return this.#isPending;
  }

  /** Reports how the peers took it. Only the first report after `begin` counts. */
  settle(login: "accepted" | "refused" | "unknown"): void {
    if (!this.#isPending) return;
    this.#isPending = false;
    // Once a login has worked, a single failure is more likely a caller that was killed during its login.
    if (login === "accepted") this.#policy.toleratedFailures = 1;
    else if (login === "refused" && this.#policy.toleratedFailures-- <= 0)
      this.#policy.isRequired = true;
    if (login === "refused") this.#policy.onRefused?.();
  }
}
