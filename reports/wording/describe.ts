import type { MicroOperation } from "porcupine-ts";
import { ignoredNil, isServed } from "porcupine-ts/internal";
import type { PairedOperation } from "../operations/operation.ts";
import type { RecordedAttempt } from "../operations/request-attempts.ts";
import { isByPosition, nsPerPosition } from "./notation.ts";

const valueCharactersMax = 60;
const reads = new Set(["get", "read"]);

/** True if the operation is read-only. */
export function isRead(operation: Pick<PairedOperation, "f">): boolean {
  return reads.has(operation.f);
}

/** `12.41 s`: a moment of the run. In a history without times, `position 12`. */
export function formatMoment(ns: number, decimals = 2): string {
  if (isByPosition()) return `position ${Math.round(ns / nsPerPosition)}`;
  return `${(ns / 1e9).toFixed(decimals)} s`;
}

/** `at 12.41 s`, for a sentence. The run's clock starts with the load, so earlier events have negative times. */
export function atMoment(ns: number, decimals = 2): string {
  return ns < 0 ? "during startup" : `at ${formatMoment(ns, decimals)}`;
}

/** Like `atMoment`, for use after "since" or "from". */
export function formatStart(ns: number): string {
  return ns < 0 ? "startup" : formatMoment(ns);
}

/** Formats the position of a story row, which is a time or a description. */
export function formatPlace(at: number | string): string {
  return typeof at === "number" ? formatMoment(at, 4) : printable(at);
}

/** The decimals of a second needed for a range's two ends to agree with its duration from `formatTook`. */
export function decimalsFor(tookNs: number): number {
  if (tookNs < 1e6) return 6;
  if (tookNs < 10e6) return 5;
  return tookNs < 100e6 ? 4 : 3;
}

/** `3.2 ms`: how long something took. */
export function formatTook(ns: number): string {
  if (isByPosition()) return plural(Math.round(ns / nsPerPosition), "position");
  if (ns < 1e6) return `${(ns / 1e3).toFixed(0)} µs`;
  if (ns < 1e9) return `${(ns / 1e6).toFixed(ns < 1e7 ? 1 : 0)} ms`;
  return `${(ns / 1e9).toFixed(2)} s`;
}

/** `12,345`, in every locale. */
export function formatCount(count: number): string {
  return String(count).replace(/\B(?=(\d{3})+$)/g, ",");
}

/** `1 fault`, `3 faults`. */
export function plural(count: number, noun: string, many = `${noun}s`): string {
  return `${formatCount(count)} ${count === 1 ? noun : many}`;
}

/** `a, b, c, d, e, f, …`. */
export function firstFew(texts: readonly string[], shownMax = 6): string {
  return texts.slice(0, shownMax).join(", ") + (texts.length > shownMax ? ", …" : "");
}

/** Adapts a checker's text for the page: `client 7` instead of `process 7`. */
export function withClients(text: string): string {
  return text.replace(/\bprocess (\d+)/g, "client $1");
}

/** Characters that would break a line or reverse the following text: line breaks, controls and bidi marks. */
export const unprintable: RegExp =
  /[\p{Cc}\u061c\u200e\u200f\u2028\u2029\u202a-\u202e\u2066-\u2069]/gu;

/** Keeps text on one line and in logical order, by escaping unprintable characters as `\u202e`, for example. */
export function printable(text: string): string {
  return text.replace(unprintable, (character) => {
    const escaped = JSON.stringify(character).slice(1, -1);
    if (escaped !== character) return escaped;
    return `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
  });
}

/** A value in a few characters; plain words are left without quotes: `v7`, `v7 (token 3)`. */
export function formatValue(value: unknown): string {
  const guarded = asGuarded(value);
  if (guarded !== null) return `${formatValue(guarded.value)} (token ${guarded.token})`;
  const text =
    typeof value === "string" && /^[\w.:/-]+$/.test(value) ? value : JSON.stringify(value);
  if (text === undefined) return "nothing";
  return truncated(printable(text), valueCharactersMax);
}

/** Parses a value written under a lock with tokens (`{"value":"v7","token":3}`), or returns null. */
function asGuarded(value: unknown): { readonly value: unknown; readonly token: number } | null {
  if (typeof value !== "object" || value === null || !("value" in value)) return null;
  const { value: written, token } = value as { readonly value: unknown; readonly token?: unknown };
  return typeof token === "number" ? { value: written, token } : null;
}

export type Versioned = { readonly value: unknown; readonly version: number };

/** The value of a versioned store (`{"value":"v7","version":3}`), if it is one. */
export function asVersioned(value: unknown): Versioned | null {
  if (typeof value !== "object" || value === null) return null;
  if (!("version" in value) || typeof value.version !== "number") return null;
  return { value: "value" in value ? value.value : undefined, version: value.version };
}

/** No store can hold a value at version 0, so such a value is shown as it was seen and not as absent. */
export function isAbsent({ value, version }: Versioned): boolean {
  return version === 0 && (value ?? null) === null;
}

/** The request: `put k3 = v7 if version 3`. */
export function describeCall(operation: PairedOperation): string {
  const steps = stepsOf(operation, operation.input);
  if (steps !== null) return steps.map(describeStep).join(", ");
  const name = operation.key === null ? operation.f : `${operation.f} ${formatKey(operation.key)}`;
  if (operation.input === undefined || operation.input === null) return name;
  if (operation.isCustom) return `${name} ${formatValue(operation.input)}`;
  if (isRead(operation)) return name;
  const versioned = asVersioned(operation.input);
  if (versioned === null) return `${name} ${formatValue(operation.input)}`;
  const condition = versioned.version === 0 ? "if absent" : `if version ${versioned.version}`;
  return `${name} = ${formatValue(versioned.value)} ${condition}`;
}

/** The one name of an outcome. A store rejects an operation because of its contents, so a rejection is not an error. */
export function outcomeName(
  operation: Pick<PairedOperation, "outcome" | "error" | "isRejected">,
): (typeof outcomeNames)[number] {
  const { outcome: type, error, isRejected } = operation;
  if (type !== "fail") return type === "ok" ? "ok" : "unknown";
  return isRejected || isServed({ type, error: error ?? "" }) ? "rejected" : "failed";
}

export const outcomeNames = ["ok", "rejected", "failed", "unknown"] as const;

/** The names of the history's three outcomes, where rejections are not told from failures. */
export const outcomeTitles = { ok: "ok", fail: "rejected or failed", info: "unknown" } as const;

/** What the operation returned. The completion of a write repeats its argument, which is not a result. */
export function resultOf({ input, output }: PairedOperation): unknown {
  // A counter or an offset can equal the argument by chance.
  const canEcho = (input ?? null) !== null && typeof input !== "number";
  return canEcho && JSON.stringify(input) === JSON.stringify(output) ? undefined : output;
}

/** The result: `v41 (version 5)`, `ok: version 4`, `rejected: ErrVersion`. */
export function describeResult(operation: PairedOperation, isRejected = false): string {
  if (operation.error === ignoredNil) return ignoredNil;
  if (operation.outcome === "fail") {
    return `${isRejected ? "rejected" : outcomeName(operation)}: ${operation.error ?? "no reason given"}`;
  }
  if (operation.outcome === "info") {
    return `outcome unknown: ${operation.error ?? "no response recorded"}`;
  }
  if (operation.isCustom) {
    // An operation without a result repeats its arguments.
    const isBare = JSON.stringify(operation.output) === JSON.stringify(operation.input);
    return isBare ? "ok" : `ok: ${formatValue(operation.output)}`;
  }
  if (isRead(operation)) return describeState(operation.output);
  const steps = stepsOf(operation, operation.output);
  if (steps !== null)
    return ["committed", ...steps.filter(([f]) => f === "r").map(describeSeen)].join(", ");
  if (operation.f === "acquire") return `granted${describeToken(operation.output)}`;
  if (operation.f === "release") return "released";
  const version = writtenVersion(operation);
  if (version !== null) return `ok: version ${version}`;
  const result = resultOf(operation) ?? null;
  return result === null ? "ok" : `ok: ${formatValue(result)}`;
}

/** Each step of a transaction, with what it read. Empty for any other operation. */
export function describeSteps(operation: PairedOperation): string[] {
  const done = operation.outcome === "ok" ? stepsOf(operation, operation.output) : null;
  const steps = done ?? stepsOf(operation, operation.input) ?? [];
  return steps.map((step) =>
    done && step[0] === "r" ? `r ${describeSeen(step)}` : describeStep(step),
  );
}

/** The steps of a transaction, without the colons of EDN keywords. Null for any other operation. */
function stepsOf({ f }: PairedOperation, value: unknown): readonly MicroOperation[] | null {
  return f === "txn" && Array.isArray(value) && value.every(Array.isArray)
    ? value.map(([step, key, content]) => [String(step).replace(/^:/, ""), key, content] as const)
    : null;
}

/** `r k1`, `append k2 v7`. */
function describeStep([f, key, value]: MicroOperation): string {
  if (key === undefined) return formatValue(f);
  return (f === "r" || f === "delete" ? [f, key] : [f, key, value]).map(formatValue).join(" ");
}

/** `k1 = v3`. For a list, shows only the end, where it grows: `k2 = [… v5 v7]`. */
function describeSeen([, key, value]: MicroOperation): string {
  if (!Array.isArray(value)) return `${formatValue(key)} = ${formatValue(value)}`;
  const end = value.slice(-2).map(formatValue).join(" ");
  return `${formatValue(key)} = [${value.length > 2 ? "… " : ""}${end}]`;
}

/** `: token 7`, for a lock that issues tokens. */
function describeToken(output: unknown): string {
  const hasToken = typeof output === "object" && output !== null && "token" in output;
  return hasToken ? `: token ${formatValue(output.token)}` : "";
}

/** The version that an acknowledged conditional put made. */
export function writtenVersion(operation: PairedOperation): number | null {
  if (operation.outcome !== "ok" || operation.f !== "put") return null;
  const versioned = asVersioned(operation.input);
  return versioned === null ? null : versioned.version + 1;
}

/** What a read saw. */
export function describeState(output: unknown): string {
  const versioned = asVersioned(output);
  if (versioned === null) return formatValue(output);
  if (isAbsent(versioned)) return "absent";
  return `${formatValue(versioned.value)} (version ${versioned.version})`;
}

/** A key in a few characters, in one line. */
export function formatKey(key: string): string {
  return truncated(printable(key), valueCharactersMax);
}

/** Shortens a string to at most `charactersMax` characters, including the ellipsis. */
export function truncated(text: string, charactersMax: number): string {
  return text.length > charactersMax ? `${text.slice(0, charactersMax - 1)}…` : text;
}

export function capitalized(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

/** Capitalizes a clause that stands alone, unless it starts with a name such as `n2`. */
export function asSentence(clause: string): string {
  return /^[a-z]+ /.test(clause) ? capitalized(clause) : clause;
}

/** Splits a sentence at the first `; ` outside brackets and code. For an anomaly, the first clause is the decisive one. */
export function splitClause(text: string): [first: string, rest?: string] {
  const isWhole = (clause: string) =>
    clause.split("(").length === clause.split(")").length && clause.split("`").length % 2 === 1;
  let end = text.indexOf("; ");
  while (end >= 0 && !isWhole(text.slice(0, end))) end = text.indexOf("; ", end + 1);
  return end < 0 ? [text] : [text.slice(0, end), text.slice(end + 2)];
}

/** Messages put settings and commands between backticks. Those are the parts at odd indexes. */
export function splitCode(text: string): string[] {
  return text.split(/`([^`]+)`/);
}

/** `sent 3 times`. Empty for a request that was sent once, and for locks, whose requests differ. */
export function formatResent(copies: readonly RecordedAttempt[]): string {
  const isOneRequest = copies[0]?.request === undefined;
  return copies.length > 1 && isOneRequest ? `sent ${copies.length} times` : "";
}
