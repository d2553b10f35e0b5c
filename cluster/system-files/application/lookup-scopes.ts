import type { Call, Eventually, Scope } from "../../interfaces/custom-operations.ts";
import { variablesIn } from "../compile-template.ts";
import type { Context } from "../converter.ts";
import { writtenOperations } from "../custom-operations.ts";
import type { SystemConfig } from "../system-config.ts";
import { sessionNames } from "../template-names.ts";

export type LookupScope = Pick<Eventually, "scope" | "isScopeGuessed">;

/**
 * The scope of each operation's lookup. Lookups that differ only in their expressions may name the same object, so they get the
 * same scope. Otherwise one operation's writes would be missing from the other's object.
 */
export function lookupScopes(written: SystemConfig, { report }: Context): Map<string, LookupScope> {
  const lookups = writtenOperations(written).flatMap(([f, { eventually }]) => {
    if (!eventually) return [];
    const { http, tcp, body, form, scope } = eventually;
    const shape = JSON.stringify([http, tcp, body, form]).replaceAll(/\$\{.*?\}/g, "*");
    return { f, scope, shape, used: variablesIn([http, tcp, body, form]) };
  });
  const scopes = new Map<string, LookupScope>();
  for (const { f, scope, shape } of lookups) {
    const path = ["operations", f, "eventually", "scope"];
    if (written.users === undefined) {
      if (scope)
        report({ path, message: "scope: applies only to a system with `users`. Remove it" });
      continue;
    }
    const alike = lookups.filter((one) => one.shape === shape);
    const stated = alike.find((one) => one.scope !== undefined);
    if (scope !== undefined && scope !== stated?.scope)
      report({
        path,
        message: `scope: expected ${stated?.scope}, because ${stated?.f} has the same lookup, got ${scope}`,
      });
    const used = alike.flatMap((one) => one.used);
    const isShared =
      used.includes("key") && !sessionNames(written).some((name) => used.includes(name));
    scopes.set(f, {
      scope: stated?.scope ?? (isShared ? "shared" : "user"),
      isScopeGuessed: !stated,
    });
  }
  return scopes;
}

/** The words that distinguish the objects of different users behind one request. */
export function ownerOf(
  { user = 0, session }: Call,
  scope: Scope,
  { users }: SystemConfig,
): string {
  if (scope === "shared") return "";
  if (scope === "session") return ` in session ${session} of user ${user}`;
  return users?.accounts ? ` as account ${(user % users.accounts.length) + 1}` : ` as user ${user}`;
}
