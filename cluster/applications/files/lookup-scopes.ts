// A scope says who sees the same object through an `eventually` lookup: everyone (`shared`), one `user`, or one `session`.
import type { Call, Eventually, Scope } from "../../interfaces/custom-operations.ts";
import { variablesIn } from "../../systems/compile-template.ts";
import type { Context } from "../../systems/converter.ts";
import { writtenOperations } from "../../systems/custom-operations.ts";
import { viewerName } from "../../systems/named-users.ts";
import type { SystemConfig } from "../../systems/system-config.ts";
import { sessionNames, userNames } from "../../systems/template-names.ts";

export type LookupScope = Pick<Eventually, "scope" | "isScopeGuessed" | "isSeenByOther">;

/**
 * The scope of each operation's lookup. Lookups that differ only in their expressions may name the same object, so they get the
 * same scope. Otherwise one operation's writes would be missing from the other's object.
 */
export function lookupScopes(written: SystemConfig, { report }: Context): Map<string, LookupScope> {
  const lookups = writtenOperations(written).flatMap(([f, operation]) => {
    if (!operation.eventually) return [];
    const { http, tcp, body, form, scope, as } = operation.eventually;
    const shape = JSON.stringify([http, tcp, body, form]).replaceAll(/\$\{.*?\}/g, "*");
    const viewer = viewerName(operation);
    return {
      f,
      scope,
      shape,
      as,
      viewer,
      isSeenByOther: viewer !== operation.as,
      used: variablesIn([http, tcp, body, form]),
    };
  });
  const scopes = new Map<string, LookupScope>();
  for (const { f, scope, shape, as, viewer, isSeenByOther } of lookups) {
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
        message: `scope: expected ${stated?.scope}, because ${stated?.f} has the same \`eventually\` request, got ${scope}`,
      });
    const used = alike.flatMap((one) => one.used);
    const ofUsers = [...sessionNames(written), ...userNames(written)];
    // A shared object gets one lookup for all its calls, which cannot come from two users.
    const other = alike.find((one) => one.viewer !== viewer);
    const hasViews = other !== undefined && alike.some((one) => one.as !== undefined);
    const isShared =
      used.includes("key") && !hasViews && !ofUsers.some((name) => used.includes(name));
    const refuse = (problem: string) =>
      report({ path: ["operations", f, "eventually", "as"], message: `as: ${problem}` });
    if (as && other && stated?.scope === "shared")
      refuse(
        `with \`scope: shared\`, ${f} and ${other.f} share one \`eventually\` request. Give both the same \`as\`, or use \`scope: user\``,
      );
    if (isSeenByOther && stated?.scope === "session")
      refuse(
        "with `scope: session`, only the user of the step can see the object. Remove one of them",
      );
    scopes.set(f, {
      scope: stated?.scope ?? (isShared ? "shared" : "user"),
      isScopeGuessed: !stated,
      ...(isSeenByOther && { isSeenByOther }),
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
