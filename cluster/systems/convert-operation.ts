// Compiles one entry of a system file's `operations` into its requests, and the expressions that read their responses.
import type { Path } from "../../workloads/src/yaml/diagnostic.ts";
import { variablesIn } from "./compile-template.ts";
import type { StatementCompiler } from "./statements/compile-statement.ts";
import type { OperationConfig, PartConfig, RequestConfig } from "./system-config.ts";
import type { Part, RequestOperation, RequestText, Several } from "./system-file.ts";
import { askNames, listNames, lookupNames, responseNames } from "./template-names.ts";
import { listsIn, type PlacedRequest } from "./written-requests.ts";

/** Compiles parts of a system file, and reports their mistakes. */
type Compiler = StatementCompiler & {
  request(written: RequestConfig, path: Path, names: readonly string[]): RequestText;
  placeOf(path: Path): string;
};

export function convertOperation(
  written: OperationConfig,
  path: Path,
  convert: Compiler,
): RequestOperation {
  const { eventually, steps } = written;
  const { find } = eventually || {};
  const lists = listsIn(written, path);
  const at = [...path, "eventually"];
  return {
    ...convertRequest(lists === null ? written : {}, path, askNames, convert),
    ...(lists && { several: convertSeveral(written, lists, steps !== undefined, convert) }),
    ...(eventually && { lookup: convert.request(eventually, at, lookupNames) }),
    ...(find?.http && { list: convert.request(find, [...at, "find"], listNames) }),
  };
}

function convertRequest(
  written: PartConfig,
  path: Path,
  names: readonly string[],
  convert: Compiler,
): RequestOperation {
  const seen = [...names, ...responseNames(written)];
  const reading = (key: "rejected" | "impossible" | "ok" | "value" | "shard") =>
    written[key] === undefined ? null : convert.text(written[key], seen, [...path, key]);
  const used = variablesIn(written.impossible);
  // An error has no body, so a condition on the body would hold for every error.
  const isMixed =
    used.includes("error") && ["body", "rows", "count"].some((one) => used.includes(one));
  if (isMixed && !/^\$\{\s*error\s*\?[^.?]/.test(String(written.impossible)))
    convert.report(
      [...path, "impossible"],
      "an error has no rows and no body, so keep the cases apart: ${error ? ... : ...}",
    );
  return {
    ...convert.request(written, path, names),
    refused: reading("rejected"),
    seeErrors: (["rejected", "impossible"] as const).filter((key) =>
      variablesIn(written[key]).includes("error"),
    ),
    impossible: reading("impossible"),
    ok: reading("ok"),
    value: reading("value"),
    shard: reading("shard"),
    place: convert.placeOf(path),
  };
}

function convertSeveral(
  written: OperationConfig,
  lists: ReadonlyMap<string, readonly PlacedRequest[]>,
  hasSteps: boolean,
  convert: Compiler,
): Several {
  const parts = new Map([...lists].map(([f, list]) => [f, convertList(list, convert)]));
  const isStatements = [...parts.values()].flat().every((part) => "statement" in part);
  const { transaction = hasSteps && isStatements } = written;
  const level = transaction === true ? null : String(transaction).replace("-", " ").toUpperCase();
  const startsWithWatch = parts.values().some(([first]) => isWatch(first));
  if (convert.protocol === "redis" && isStatements) {
    const mayWatch = startsWithWatch && transaction !== false && !hasSteps;
    for (const [f, list] of lists)
      checkQueueing(
        list,
        parts.get(f) ?? [],
        { isAtomic: transaction !== false, mayWatch },
        convert,
      );
  }
  return {
    parts,
    hasSteps,
    startsWithWatch,
    transaction: transaction === false ? null : { level },
  };
}

function isWatch(part: Part | undefined): boolean {
  return part !== undefined && "statement" in part && part.statement.verb === "WATCH";
}

/** Redis replies to the commands after MULTI only at the end, and WATCH protects only a transaction that follows it. */
function checkQueueing(
  list: readonly PlacedRequest[],
  parts: readonly Part[],
  { isAtomic, mayWatch }: Record<"isAtomic" | "mayWatch", boolean>,
  convert: Compiler,
): void {
  const queued: string[] = [];
  let isWatching = mayWatch;
  for (const [at, [{ name, redis, if: condition }, path]] of list.entries()) {
    isWatching &&= parts[at]?.isRead === true;
    if (isWatch(parts[at]) && !isWatching)
      convert.report(
        path,
        "WATCH must be the first of the `requests` of an operation with `transaction: true`",
      );
    const used = [condition, redis].flat().flatMap((text) => variablesIn(String(text ?? "")));
    const early = queued.find((one) => used.includes(one));
    if (early !== undefined)
      convert.report(
        path,
        `the reply ${early} arrives only at the end of the transaction. Start with WATCH, and read before you write`,
      );
    if (name !== undefined && isAtomic && !isWatching) queued.push(name);
  }
}

function convertList(list: readonly PlacedRequest[], convert: Compiler): Part[] {
  return list.map(([written, path], at) => {
    const names = [...askNames, ...list.slice(0, at).flatMap(([{ name }]) => name ?? [])];
    const request = convertRequest(written, path, names, convert);
    const { name, if: condition, readOnly, http = "" } = written;
    const isRead = "statement" in request ? request.statement.isRead : /^(GET|HEAD) /.test(http);
    return {
      ...request,
      name,
      condition: condition === undefined ? null : convert.text(condition, names, [...path, "if"]),
      isRead: readOnly ?? isRead,
      // The `value` of a named request only fills its variable, unless that request is the last one.
      givesResult: written.value !== undefined && (name === undefined || at === list.length - 1),
    };
  });
}
