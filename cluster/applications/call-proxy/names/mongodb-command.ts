// Gives a MongoDB command a name without values, which is the same in every run. `upkeep` is the traffic of the driver itself.
import type { Document } from "bson";
import type { NamedCall } from "../../../interfaces/named-calls.ts";
import { accessOf, clip, nameVerb, shortHash, uncut, withoutSuffixes } from "./shapes.ts";

const upkeep =
  /^(hello|isMaster|ping|sasl\w+|authenticate|getnonce|logout|(start|end|refresh|kill)Sessions?|killCursors|buildInfo|getParameter|getLog|connectionStatus|serverStatus|replSetGet\w+)$/i;
const reads = /^(find|aggregate|count|distinct|getMore|explain|list\w+|(coll|db)Stats)$/i;
/** These name a collection. The argument of any other command could be a value. */
const onCollection =
  /^(find(AndModify)?|aggregate|count|distinct|insert|update|delete|create|drop|coll(Mod|Stats)|\w+Indexes)$/i;

/** The fields of a command, or of one of its statements, that hold a filter, a change or a document. */
const shownFields = "filter query q pipeline update u updateMods document documents".split(" ");

/** Names a command as if it were outside a transaction. `label` is the operation and the collection, such as `UPDATE users`. */
export function nameMongoCommand(command: Document): NamedCall & { readonly label: string } {
  const [operation = ""] = Object.keys(command);
  if (!/^\w{1,40}$/.test(operation)) throw new RangeError("invalid command");
  const verb = operation.toUpperCase();
  if (upkeep.test(operation)) return { ...nameVerb(verb, "upkeep"), label: verb };
  const output = collectionsAfter(/^\$(out|merge)$/, command["pipeline"]);
  const all = [...output, ...collectionsOf(operation, command)].map(identifierOf);
  const [collection = "", ...others] = new Set(all);
  const label = clip(`${verb} ${collection}`.trim(), 70);
  const statements = [command["updates"] ?? command["deletes"] ?? command["ops"] ?? command].flat();
  const shapes = [...new Set(statements.map(describe))].sort().join("; ");
  const text = [label, others.length > 0 ? `(with ${others.join(", ")})` : "", shapes]
    .filter(Boolean)
    .join(" ");
  const isRead = reads.test(operation) && output.length === 0;
  return {
    ...accessOf(verb, collection),
    label,
    name: `${label} ${shortHash(text)}`,
    text: clip(text),
    statement: isRead ? undefined : uncut(text),
    sources: others,
    kind: isRead ? "read" : "write",
  };
}

function collectionsOf(operation: string, command: Document): string[] {
  const namespaces: Document[] = command["nsInfo"] ?? [];
  return [
    onCollection.test(operation) ? command[operation] : command["collection"],
    ...namespaces.map(({ ns }) => ns.replace(/^[^.]*\./, "")),
    ...collectionsAfter(/^\$(lookup|graphLookup|unionWith)$/, command["pipeline"]),
  ].filter((name) => typeof name === "string");
}

/** The collections that some stages of a pipeline name, at any depth. */
function collectionsAfter(stage: RegExp, value: unknown): string[] {
  if (!isDocument(value) && !Array.isArray(value)) return [];
  return Object.entries(value).flatMap(([key, inner]) => {
    const target = stage.test(key) ? (inner?.from ?? inner?.into ?? inner) : undefined;
    const name = target?.coll ?? target;
    return [...(typeof name === "string" ? [name] : []), ...collectionsAfter(stage, inner)];
  });
}

function describe(statement: Document): string {
  const parts = shownFields.map((field) => statement[field]).filter((one) => one instanceof Object);
  const flags = ["upsert", "remove"].filter((flag) => statement[flag]);
  return [...parts.map(templateOf), ...flags].join(" ");
}

/** Keeps fields and operators. It is independent of values, of the lengths of lists, and of the order of fields, which Go varies. */
function templateOf(value: unknown): string {
  if (Array.isArray(value)) {
    const items = [...new Set(value.map(templateOf))].join(", ");
    return items === "" || items === "?" ? "?" : `[${items}]`;
  }
  if (!isDocument(value)) return "?";
  const fields = Object.entries(value).map(([key, inner]) => {
    // A nested document without operators is a value.
    const isSyntax = isOperator(key) || (isDocument(inner) && Object.keys(inner).some(isOperator));
    return `${identifierOf(key)}: ${isSyntax ? templateOf(inner) : "?"}`;
  });
  return `{${[...new Set(fields)].sort().join(", ")}}`;
}

/** A map has values as its keys, as in `votes.65ab3fa2`. */
function identifierOf(name: string): string {
  return /^[\p{L}\w$.[\]-]{1,200}$/u.test(name) ? withoutSuffixes(name) : "?";
}

function isOperator(key: string): boolean {
  return key.startsWith("$");
}

/** Dates, ids and the other values of BSON have classes of their own. */
function isDocument(value: unknown): value is Document {
  return value instanceof Object && Object.getPrototypeOf(value) === Object.prototype;
}
