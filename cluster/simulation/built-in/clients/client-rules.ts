import { resourceRules } from "../fenced-resource.ts";
import { clerkRules } from "./clerk-rules.ts";
import { lockRules } from "./lock-client.ts";

/** The decisions of the key-value clients, of which a planted bug replaces one. The clerk is the client that retries requests. */
export type ClientRules = Readonly<typeof clientRules>;

export const clientRules = {
  clerk: clerkRules,
  lock: lockRules,
  resource: resourceRules,
};
