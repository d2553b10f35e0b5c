// Helpers for naming calls between services. A name must be the same in every run and reveal no value, because faults select
// their call by it, and users keep it in baselines. For example, `/orders/7` has the shape `/orders/{id}`.
import { createHash } from "node:crypto";
import type { Access, NamedCall } from "../../../interfaces/named-calls.ts";

const textCharsMax = 200;
const statementCharsMax = 10_000;

export function shortHash(source: string | Buffer): string {
  return createHash("sha1").update(source).digest("hex").slice(0, 4);
}

export function clip(text: string, lengthMax: number = textCharsMax): string {
  // The copy lets go of the long string, which a slice would keep alive in the log.
  return Buffer.from(
    text.length > lengthMax ? `${text.slice(0, lengthMax - 1)}…` : text,
  ).toString();
}

/** A long name ends in a hash, so that it stays distinct. */
export function shortName(name: string): string {
  return name.length > 80 ? `${clip(name, 75)} ${shortHash(name)}` : name;
}

/** Keeps the segments of a path or a key that a programmer probably wrote, and replaces the others by `{id}`. */
export function shapeOf(path: string): string {
  return path.slice(0, 1000).replace(/[^/:|{}]+/g, (segment, at: number) => {
    const isLast = at + segment.length === path.length;
    if (!isLast && /^(v\d((alpha|beta)\d?)?|oauth2)$/.test(segment)) return segment;
    if (segment.split(/[-_.]/).every(isWord)) return segment;
    // A random token can have word-like pieces, so a prefix stays only before a number or a UUID.
    const [, prefix = ""] = /^([a-z][a-z_]+_)[\da-f-]+$/.exec(segment) ?? [];
    return prefix.split("_").every(isWord) ? `${prefix}{id}` : "{id}";
  });
}

function isWord(piece: string): boolean {
  if (piece.length > 30 || /^[a-f]{6,}$|[a-z]{19}|[^aeiouyA-Z]{7}/.test(piece)) return false;
  return /^(([a-z]|[A-Z][a-z])[a-z]+([A-Z][a-z]{2,}|By|Id|In|Of|To|Up)*|[a-z]?)$/.test(piece);
}

/** `events_2027_01` and `tmp_3fa2bc` lose their suffixes. `oauth2_grant` and `sha256` stay. */
export function withoutSuffixes(name: string): string {
  if (!/\d|[a-f]{6}|_[a-zA-Z]{16}/.test(name)) return name;
  return name
    .replace(/[\da-f]{8}([-_][\da-f]{4}){3}[-_][\da-f]{12}/gi, "0")
    .replace(/[a-z\d]+/gi, (piece, at: number) =>
      (at > 1 && isRandom(piece)) || /^\d+$|^[\da-f]{6,}$|\d{4}|\d[a-z]+\d/i.test(piece)
        ? "?"
        : piece,
    );
}

/** An id such as `Moi9dZrILoYnkAmz` changes its case more often than words do. */
function isRandom(piece: string): boolean {
  const words = piece.match(/[A-Z]?[a-z]+|[A-Z]{1,2}(?![a-z])|\d+/g) ?? [];
  return piece.length >= 16 && /[a-z]/.test(piece) && 3 * words.length > piece.length;
}

/** `target` is a table, a key or a path. It is empty if the call names none. */
export function accessOf(verb: string, target = ""): Access {
  return {
    verb,
    // The paths under `/charges` name the same objects.
    targets: [clip(target.replace(/^(\/[^/]*).*/, "$1")) || verb],
    ...(/^(EVAL|FCALL|CALL|DO|SELECT)$/.test(verb) && { isRoutine: true }),
  };
}

/** The access of one call that stands for several. */
export function jointAccess(verb: string, parts: readonly Access[]): Access {
  return {
    verb,
    targets: [...new Set(parts.flatMap(({ targets }) => targets))].sort(),
    ...(parts.some(({ isRoutine }) => isRoutine) && { isRoutine: true }),
  };
}

/** A call without arguments, such as `PING`. */
export function nameVerb(verb: string, kind: NamedCall["kind"]): NamedCall {
  return { ...accessOf(verb), name: verb, text: verb, kind };
}

/** The `statement` of a write with this whole text. */
export function uncut(text: string): string | undefined {
  return text.length > textCharsMax ? clip(text, statementCharsMax) : undefined;
}

/** `writes` are by labels such as `UPDATE user`. Reads are left out, because caches make them come and go. */
export function nameCommit(writes: ReadonlyMap<string, Access>): NamedCall {
  if (writes.size === 0) return nameVerb("COMMIT", "boundary");
  const listed = [...writes.keys()].sort().join(", ");
  return {
    ...jointAccess("COMMIT", [...writes.values()]),
    name: `COMMIT ${shortHash(listed)}`,
    text: clip(`COMMIT (${listed})`),
    kind: "write",
  };
}
