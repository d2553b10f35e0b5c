// Derives from a system file what `explore` needs: the earlier steps whose values each operation uses (`needs`), and the reads
// that form a snapshot of the application's state after a trial.
import type { Explorable, SnapshotRead } from "../../interfaces/exploration.ts";
import { commandNodes } from "../../systems/command-checks.ts";
import { variablesIn } from "../../systems/compile-template.ts";
import type { Context } from "../../systems/converter.ts";
import {
  parseCustomOperations,
  writtenOperations,
  writtenReads,
} from "../../systems/custom-operations.ts";
import { viewerName } from "../../systems/named-users.ts";
import type { SystemConfig } from "../../systems/system-config.ts";
import { userNames } from "../../systems/template-names.ts";
import { listsIn, sentParts } from "../../systems/written-requests.ts";
import { repeatedSteps } from "./repeated-steps.ts";

/** Finds what each request needs, and collects the reads of a snapshot. */
export function convertExplorable(
  written: SystemConfig,
  context: Context,
): Omit<Explorable, "effectRoutes"> {
  const operations = parseCustomOperations(written);
  const isProgram = written.client !== undefined;
  const namesIn = (source: unknown) =>
    variablesIn([source, written.headers]).filter((name) => name === "key" || operations.has(name));
  const needs = new Map<string, string[]>();
  const withResult = new Set<string>();
  const sources = new Map<string, string>();
  const reads: SnapshotRead[] = [];
  for (const [f, config] of writtenOperations(written)) {
    const operation = operations.get(f);
    if (operation === undefined) continue;
    const { args, journey, hasKey, isReadOnly } = operation;
    const earlier = journey?.steps.slice(0, journey.steps.indexOf(f)) ?? [];
    // A program may use anything that it gets.
    const named = isProgram
      ? [...earlier, ...(hasKey ? ["key"] : [])]
      : namesIn(sentParts(config)).filter((name) => name === "key" || earlier.includes(name));
    const own = [
      ...new Set([
        ...named,
        ...Object.values(args).flatMap((one) => (one.kind === "earlier" ? one.f : [])),
      ]),
    ];
    needs.set(f, own);
    if (!isProgram)
      sources.set(f, sentBy(config.as, [args, ...sentParts(config), config.in, config.run]).source);
    if (isProgram || config.value !== undefined) withResult.add(f);
    // A snapshot sends one request for each read.
    if (isReadOnly && listsIn(config, []) === null)
      reads.push({
        f,
        needs: own,
        request: isProgram ? "call" : "operation",
        ...sentBy(config.as, isProgram ? ["${value}"] : sentParts(config)),
      });
    if (!config.eventually) continue;
    const { operation: read, key, value } = config.eventually;
    const parts = [...sentParts(config.eventually), read, key, value];
    const ofLookup = [...namesIn(parts), ...(variablesIn(parts).includes("result") ? [f] : [])];
    reads.push({ f, needs: ofLookup, request: "lookup", ...sentBy(viewerName(config), parts) });
  }
  const commands = writtenReads(written).flatMap(
    ({ in: service, run, required: isRequired, ...request }, at) => {
      const path = ["explore", "reads", at];
      if (service !== undefined && run !== undefined && request.http === undefined)
        return {
          name: [run].flat().join(" "),
          run,
          isRequired,
          nodes: commandNodes(service, path, context).slice(0, 1),
        };
      if (isProgram || request.http === undefined || (service ?? run) !== undefined)
        context.report({
          path,
          message: `reads: expected ${isProgram ? "" : "either `http`, or "}both \`in\` and \`run\``,
        });
      reads.push({
        f: "",
        request: at,
        needs: namesIn(request),
        isPaged: variablesIn(request).some((name) => isPageName(name, operations)),
        isRequired,
        ...sentBy(request.as, sentParts(request)),
      });
      return [];
    },
  );
  return {
    needs,
    withResult,
    repeats: repeatedSteps(operations, sources),
    reads,
    commands,
    ...usersOf(written),
    accept: written.explore?.accept ?? [],
    starts: written.explore?.starts,
    ignore: written.explore?.ignore ?? [],
  };
}

function usersOf(written: SystemConfig) {
  const { users, client } = written;
  const hasFreshUsers = users !== undefined && users.accounts === undefined;
  return {
    hasFreshUsers,
    accountCount: users?.accounts?.length ?? 0,
    hasSignUp: hasFreshUsers && users.signUp !== undefined,
    namedUsers: userNames(written),
    hasSessions: users !== undefined && client === undefined,
  };
}

/** A step with such a name hides the variable. */
function isPageName(name: string, operations: ReadonlyMap<string, unknown>): boolean {
  return (name === "page" || name === "offset") && !operations.has(name);
}

function sentBy(
  as: string | undefined,
  parts: readonly unknown[],
): Pick<SnapshotRead, "source" | "as"> {
  const source = parts
    .flatMap((part) => (typeof part === "object" ? JSON.stringify(part) : (part ?? [])))
    .join(" ");
  return as === undefined ? { source } : { source: `${source} as ${as}`, as };
}
