import type { ClientBug } from "../../../interfaces/program.ts";
import { clerkRules } from "../../clerk-rules.ts";
import type { ClientRules } from "../../client-rules.ts";
import { plantRule } from "../../plant-rule.ts";

/** If a retried put is rejected, the clerk tries again with the version from the rejection. */
export const K4: ClientBug<ClientRules> = {
  breaks: "the clerk retries a put with a refreshed version instead of the one it was given",
  clientMaySee: "an acknowledged put that took effect at another version, or twice",
  shownBy: "lost replies of puts",
  plantClient: plantRule("clerk", "complete", (call, effect, doubt) => {
    const isRefused = effect.kind === "refused" && doubt !== null;
    if (call.f === "put" && isRefused && effect.version !== null) {
      return { ...call, version: effect.version };
    }
    return clerkRules.complete(call, effect, doubt);
  }),
};

/** The clerk reports ErrMaybe for every retried put, whatever the response was. */
export const S1: ClientBug<ClientRules> = {
  breaks: "the clerk says ErrMaybe after any retry, even when the retry was acknowledged",
  clientMaySee: "ErrMaybe of a put that was acknowledged, or that may take effect later",
  shownBy: "lost requests or replies of puts; the `answers` checker compares with the wire",
  plantClient: plantRule("clerk", "complete", (call, effect, doubt) => {
    const isAnswered = effect.kind === "done" || effect.kind === "refused";
    if (call.f === "put" && isAnswered && doubt !== null) {
      return { type: "info", error: "ErrMaybe" };
    }
    return clerkRules.complete(call, effect, doubt);
  }),
};
