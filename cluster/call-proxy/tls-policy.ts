/** What the connections to one destination have shown about its need for TLS. */
export type TlsPolicy = { isRequired: boolean; toleratedFailures: number };

/** A client that prefers TLS sends the same bytes as one that requires it. Only declining tells them apart. */
export class TlsAttempt {
  readonly #policy: TlsPolicy;
  #isPending = false;
  #spareHangUps = 0;

  constructor(policy: TlsPolicy) {
    this.#policy = policy;
  }

  /** Returns false if TLS must pass instead. */
  decline(spareHangUps = 0): boolean {
    this.#spareHangUps = spareHangUps;
    this.#isPending = !this.#policy.isRequired;
    return this.#isPending;
  }

  /** Reports how the peers took plain text. Only the first report after `decline` counts. */
  settle(plainText: "accepted" | "refused" | "hung-up" | "unknown"): void {
    if (!this.#isPending) return;
    this.#isPending = false;
    const spare = plainText === "hung-up" ? this.#spareHangUps : 0;
    // Once plain text has worked, a single failure is more likely a caller that was killed during its login.
    if (plainText === "accepted") this.#policy.toleratedFailures = 1;
    else if (plainText !== "unknown" && this.#policy.toleratedFailures-- + spare <= 0)
      this.#policy.isRequired = true;
  }
}
