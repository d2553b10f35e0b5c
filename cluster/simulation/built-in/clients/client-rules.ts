import { type ResourceRules, resourceRules } from "../fenced-resource.ts";
import { type ClerkRules, clerkRules } from "./clerk-rules.ts";
import { type LockRules, lockRules } from "./lock-client.ts";

/** The clients' replaceable rules, grouped by component. */
export type ClientRules = {
  readonly clerk: ClerkRules;
  readonly lock: LockRules;
  readonly resource: ResourceRules;
};

export const clientRules: ClientRules = {
  clerk: clerkRules,
  lock: lockRules,
  resource: resourceRules,
};
