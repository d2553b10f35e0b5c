import type { ClientBug } from "../../../../interfaces/program.ts";
import { clerkRules } from "../../clients/clerk-rules.ts";
import type { ClientRules } from "../../clients/client-rules.ts";
import { plantRule } from "../../plant-rule.ts";

/** If a retried put is rejected, the clerk tries again with the version from the rejection. */
export const K4: ClientBug<ClientRules> = {
  breaks: "the clerk retries a put with a refreshed version",
  clientMaySee: "a put applied twice, or at the wrong version",
  shownBy: "drop responses to puts",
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
  breaks: "the clerk returns ErrMaybe after any retry, even an acknowledged one",
  clientMaySee: "ErrMaybe for a put that succeeded or is still pending",
  shownBy:
    "drop put requests or responses; the `answers` checker compares outcomes with the attempts",
  plantClient: plantRule("clerk", "complete", (call, effect, doubt) => {
    const isAnswered = effect.kind === "done" || effect.kind === "refused";
    if (call.f === "put" && isAnswered && doubt !== null) {
      return { type: "info", error: "ErrMaybe" };
    }
    return clerkRules.complete(call, effect, doubt);
  }),
};
