import { resourceRules } from "../fenced-resource.ts";
import { clerkRules } from "./clerk-rules.ts";
import { lockRules } from "./lock-client.ts";

/** The clients' replaceable rules, grouped by component. */
export type ClientRules = Readonly<typeof clientRules>;

export const clientRules = {
  clerk: clerkRules,
  lock: lockRules,
  resource: resourceRules,
};
