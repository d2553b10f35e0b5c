import type { Json } from "../../../interfaces/node-env.ts";

/** The participants in two-phase commit. Each site owns a share of the keys. */
export const sites = ["A", "B", "C"] as const;
export type Site = (typeof sites)[number];

/** Each group is a Raft group with a replica on every node. */
export type Group = Site | "coordinator";

/** `r` reads a key, `w` replaces its value, `append` appends to its list, and `add` adds to its number. */
export type Step = readonly [f: string, key: string, value: Json];

/** The maximum number of keys in one transaction. */
export const keysMax = 16;

/** `id` identifies a transaction. Later transactions have higher IDs. */
export type ToSite =
  | { readonly type: "prepare"; readonly id: number; readonly steps: readonly Step[] }
  | { readonly type: "commit" | "abort"; readonly id: number };

export type ToCoordinator = { readonly id: number; readonly site: Site } & (
  | /** PREPARED, with what each step read or wrote; null: no. */ {
      readonly type: "vote";
      readonly results: readonly Json[] | null;
    }
  | { readonly type: "committed" }
  /** Requests the outcome of the transaction. */
  | { readonly type: "ask" }
);

/** A trace record about a transaction. */
export type TransactionRecord = {
  readonly kind: "transaction";
  readonly id: number;
  readonly group: Group;
  readonly event:
    | "begun"
    | "decided"
    | "given-up"
    | "presumed-abort"
    | "presumed-commit"
    | "prepared"
    | "refused"
    | "committed"
    | "aborted"
    /** A site received COMMIT for a transaction that it has not prepared. */
    | "unknown";
  /** For `begun`: the client's process, and the zero-based number of its operation. */
  readonly call?: Json;
};

/** The protocol steps (unrelated to `Step`) at which the `crash` fault can kill the coordinator, and then a site's leader. */
export const steps = [
  "after-prepare",
  "before-decision",
  "after-decision",
  "after-first-commit",
  "before-answer",
  "before-forget",
  "before-prepared",
  "before-vote",
  "after-vote",
  "before-acknowledge",
] as const;
