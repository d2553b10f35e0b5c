// With `as: guest`, another user than the journey's own sends a step. These are the named users.
// Users are numbered: a call's `user` is always the journey's own, and the client finds the sender from the request.
import type { Diagnostic, Path } from "../../workloads/src/yaml/diagnostic.ts";
import type { Call } from "../interfaces/custom-operations.ts";
import { mapValues } from "../interfaces/utilities/callbacks.ts";
import { canBeVariable, variablesIn } from "./compile-template.ts";
import { writtenOperations, writtenReads } from "./custom-operations.ts";
import type { OperationConfig, SystemConfig } from "./system-config.ts";
import type { SystemClient } from "./system-file.ts";
import { isBuiltInName, pageNames, sessionNames, userNames } from "./template-names.ts";

/** Keeps the numbers of named users above those of all other users. `explore` passes its own numbers in `namedUsers`. */
const stride = 1_000_000;

/** The numbers of a call's named users. With fixed accounts, they get the accounts that follow that of the call's user. */
export function numbersOf(
  { user = 0, namedUsers }: Pick<Call, "user" | "namedUsers">,
  names: readonly string[],
  accountCount = 0,
): Record<string, number> {
  const step = accountCount === 0 ? stride : stride * accountCount + 1;
  return Object.fromEntries(
    names.map((name, at) => [name, namedUsers?.[name] ?? user + (at + 1) * step]),
  );
}

/** The name of the user who sends an operation's lookup. Undefined for the journey's own. */
export function viewerName({ as, eventually }: OperationConfig): string | undefined {
  const name = (eventually || undefined)?.as ?? as;
  return name === "user" ? undefined : name;
}

/** Adds to each request who sends it, and which variables it uses. */
export function withSenders(client: SystemClient, written: SystemConfig): SystemClient {
  if (client.kind !== "http") return client;
  const [configs, reads] = [new Map(writtenOperations(written)), writtenReads(written)];
  const operations = mapValues(client.operations, ({ lookup, list, ...request }, f) => {
    const config = configs.get(f) ?? {};
    const seen = { as: viewerName(config), uses: variablesIn(config) };
    return {
      ...request,
      ...seen,
      as: config.as,
      ...(lookup && { lookup: { ...lookup, ...seen } }),
      ...(list && { list: { ...list, ...seen } }),
    };
  });
  const sentBy = (at: number) => ({ as: reads[at]?.as, uses: variablesIn(reads[at]) });
  return {
    ...client,
    operations,
    reads: (client.reads ?? []).map((one, at) => ({ ...one, ...sentBy(at) })),
  };
}

export function* checkNamedUsers(written: SystemConfig): Generator<Diagnostic> {
  const [{ users }, operations] = [written, writtenOperations(written)];
  const uses = [
    ...operations.flatMap(([f, { as, eventually }]): [string | undefined, Path][] => [
      [as, ["operations", f, "as"]],
      [(eventually || undefined)?.as, ["operations", f, "eventually", "as"]],
    ]),
    ...writtenReads(written).map(({ as }, at) => [as, ["explore", "reads", at, "as"]] as const),
  ];
  const variables = [...sessionNames(written), ...pageNames, "item"];
  for (const [name, path] of uses) {
    const refuse = (problem: string): Diagnostic => ({ path, message: `as: ${problem}` });
    if (name === undefined) continue;
    if (users === undefined) yield refuse("needs `users`, which says how a user logs in");
    else if (name === "user" && path[2] === "eventually") continue;
    else if (operations.some(([f]) => f === name))
      yield refuse(`${name} is already the name of an operation or a step. Choose another name`);
    else if (isBuiltInName(name) || variables.includes(name) || !canBeVariable(name))
      yield refuse(
        `expected a variable name that the templates do not have yet, such as guest, got ${name}`,
      );
  }
  for (const [at, { as, run }] of writtenReads(written).entries())
    if (as && run)
      yield {
        path: ["explore", "reads", at, "as"],
        message: "as: applies only to a request. Remove it",
      };
  const names = userNames(written);
  if (users?.accounts === undefined || users.accounts.length > names.length) return;
  const message = `accounts: expected at least ${names.length + 1}, one for the journey's own user and one for each name in \`as\` (${names.join(", ")}), got ${users.accounts.length}`;
  yield { path: ["users", "accounts"], message, at: "key" };
}
