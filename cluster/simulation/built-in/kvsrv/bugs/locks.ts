import type { ClientBug } from "../../../../interfaces/program.ts";
import type { ClientRules } from "../../clients/client-rules.ts";
import { free } from "../../clients/lock-client.ts";
import type { Clerk, OnCompletion } from "../../clients/retrying-clerk.ts";
import { plantRule } from "../../plant-rule.ts";

/** An acquire that received ErrMaybe continues as if it held the lock. */
export const L1: ClientBug<ClientRules> = {
  breaks: "the lock treats ErrMaybe as success without checking",
  clientMaySee: "two lock holders at once",
  shownBy: "let clients compete for a lock while requests and responses are dropped",
  plantClient: plantRule("lock", "countsAsTaken", (error) => error === "ErrMaybe"),
};

/** An acquire that received ErrMaybe waits for the lock to become free, although it holds the lock itself. */
export const L2: ClientBug<ClientRules> = {
  breaks: "the lock treats ErrMaybe as failure and does not recognize its own ID",
  clientMaySee: "a lock that stays held without a holder",
  shownBy: "drop responses to an acquire",
  plantClient: plantRule("lock", "isOwn", () => false),
};

/** Frees the lock at whatever version it has. */
function freePresent(clerk: Clerk, key: string, timeoutMs: number, done: OnCompletion): void {
  clerk.get(key, timeoutMs, (found, node) => {
    if (found.type !== "ok" || found.value === free) return done(found, node);
    clerk.put(key, { value: free, version: found.version }, timeoutMs, done);
  });
}

/** A release that is in doubt is repeated, and frees the lock even if another client holds it by then. */
export const L3: ClientBug<ClientRules> = {
  breaks: "a release that got ErrMaybe is retried at the lock's current version",
  clientMaySee: "two lock holders at once",
  shownBy: "drop responses to releases while other clients wait for the lock",
  plantClient: plantRule("lock", "free", (clerk, { key, version }, timeoutMs, done) =>
    clerk.put(key, { value: free, version }, timeoutMs, (completion, node) => {
      if (completion.type !== "info") done(completion, node);
      else freePresent(clerk, key, timeoutMs, done);
    }),
  ),
};
