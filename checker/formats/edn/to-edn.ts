import { isObject } from "../../base/json.ts";
import { transactionFunction } from "../../contracts/refuse-foreign.ts";
import type { Op } from "../../history/history.ts";

/** A keyword that every EDN reader accepts. */
const keywordPattern = /^[A-Za-z_*!?+-][\w*!?+.-]*$/;

/**
 * The first line of an export. This comment makes `EdnReader` treat a nil read as absent. Other tools, for which nil reads
 * carry no information, ignore it.
 */
export const absentMark = "; whitewater: a read of nil found nothing (check --nil absent)";

/**
 * Formats ops as lines of Jepsen's history.edn, without line ends, for Knossos and `EdnReader`.
 *
 * A key becomes part of the value, `[key value]`, as in `jepsen.independent`. A completion without a value repeats the value
 * of its call, because Knossos takes the written value from there. Every other field keeps its name.
 */
export class EdnOps {
  readonly #calls = new Calls();

  format(line: Op): string {
    const call = this.#calls.of(line);
    const { key = call?.key, ...op } = line;
    const given = op.value ?? call?.value;
    const plain = op.f === transactionFunction ? withKeywords(given) : given;
    const value = key === undefined ? plain : [key, plain];
    return formatFields({ ...op, ...(value === undefined ? {} : { value }) });
  }
}

/**
 * Turns the ops of an append list, in their order, into transactions of one operation each, which Elle's
 * list-append takes: `[[:append key element]]`, `[[:r key list]]`.
 */
export class ElleTransactions {
  readonly #transactions = new EdnOps();
  readonly #calls = new Calls();

  format(line: Op): string {
    if (line.f === transactionFunction) return this.#transactions.format(line);
    const call = this.#calls.of(line);
    const { key = call?.key ?? "", f, value, ...op } = line;
    if (op.process === "nemesis") return formatFields({ ...op, f, value });
    // Elle expects the element again in an append's completion, and a list only in a read's `ok` completion.
    const isRead = f === "read";
    const seen = op.type === "ok" ? (value ?? []) : null;
    const element = op.type === "invoke" ? value : call?.value;
    const micro = [new Keyword(isRead ? "r" : f), key, isRead ? seen : element];
    return formatFields({ ...op, f: "txn", value: [micro] });
  }
}

/** Micro-operations as Elle takes them: `[:r key value]`. */
function withKeywords(value: unknown): unknown {
  if (!Array.isArray(value)) return value;
  return value.map((part) =>
    Array.isArray(part) && keywordPattern.test(part[0])
      ? [new Keyword(part[0]), ...part.slice(1)]
      : part,
  );
}

/** The open call of each process. */
class Calls {
  readonly #open = new Map<Op["process"], Op>();

  /** The call that this op completes. */
  of(op: Op): Op | undefined {
    const call = this.#open.get(op.process);
    if (op.type === "invoke") this.#open.set(op.process, op);
    else this.#open.delete(op.process);
    return op.type === "invoke" ? undefined : call;
  }
}

class Keyword {
  readonly name: string;

  constructor(name: string) {
    this.name = name;
  }
}

const keywordFields: ReadonlySet<string> = new Set(["type", "f"]);

function formatFields(op: Readonly<Record<string, unknown>>): string {
  const fields = Object.entries(op).map(([name, field]) => {
    const isKeyword = keywordFields.has(name) || (name === "process" && field === "nemesis");
    return `${formatKey(name)} ${isKeyword ? formatKey(String(field)) : formatEdn(field)}`;
  });
  return `{${fields.join(", ")}}`;
}

/** A JSON value as EDN; `undefined` is nil. */
function formatEdn(value: unknown): string {
  if (value === null || value === undefined) return "nil";
  if (value instanceof Keyword) return `:${value.name}`;
  if (Array.isArray(value)) return `[${value.map(formatEdn).join(" ")}]`;
  if (!isObject(value)) return JSON.stringify(value);
  const fields = Object.entries(value).map(
    ([name, field]) => `${formatKey(name)} ${formatEdn(field)}`,
  );
  return `{${fields.join(", ")}}`;
}

function formatKey(name: string): string {
  return keywordPattern.test(name) ? `:${name}` : JSON.stringify(name);
}
