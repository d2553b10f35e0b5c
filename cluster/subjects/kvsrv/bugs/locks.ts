import type { ClientBug } from "../../../interfaces/program.ts";
import type { ClientRules } from "../../client-rules.ts";
import { free } from "../../lock-client.ts";
import { plantRule } from "../../plant-rule.ts";
import type { Clerk, OnCompletion } from "../../retrying-clerk.ts";

/** An acquire that received ErrMaybe continues as if it held the lock. */
export const L1: ClientBug<ClientRules> = {
  breaks: "the lock takes ErrMaybe of its put for success, without looking",
  clientMaySee: "two holders at once",
  shownBy: "clients that compete for a lock while requests and replies are lost",
  plantClient: plantRule("lock", "countsAsTaken", (error) => error === "ErrMaybe"),
};

/** An acquire that received ErrMaybe waits for the lock to become free, although it holds the lock itself. */
export const L2: ClientBug<ClientRules> = {
  breaks: "the lock takes ErrMaybe of its put for failure, and does not know its own id again",
  clientMaySee: "a lock that is refused as held, by everyone and for ever, though nobody has it",
  shownBy: "lost replies to an acquire",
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
  breaks: "a release that was answered ErrMaybe frees the lock again, under its present version",
  clientMaySee: "a release that takes the lock away from another holder: two holders at once",
  shownBy: "lost replies to releases while other clients wait for the lock",
  plantClient: plantRule("lock", "free", (clerk, { key, version }, timeoutMs, done) =>
    clerk.put(key, { value: free, version }, timeoutMs, (completion, node) => {
      if (completion.type !== "info") done(completion, node);
      else freePresent(clerk, key, timeoutMs, done);
    }),
  ),
};
