import { readdirSync, readFileSync, statSync } from "node:fs";
import { join, relative } from "node:path";
import type { Diagnostic } from "../../workloads/src/yaml/diagnostic.ts";
import { findExpiry } from "./clients/tls.ts";
import type { SystemPart } from "./system-file.ts";

/** Longer than nearly every run. */
const soonMs = 3_600_000;

/**
 * Warns about certificates in a system's files that have expired or soon will. Whitewater cannot know which ones the nodes
 * use, and the resulting failures show only in the nodes' logs, if at all.
 */
export function* warnCertificates(parts: readonly SystemPart[]): Generator<Diagnostic> {
  const files = new Set(parts.flatMap(filesOf).filter((file) => /\.(pem|crt|cer)$/i.test(file)));
  for (const file of files) {
    const end = expiryOf(file);
    if (end === null) continue;
    const when = `${end.getTime() < Date.now() ? "expired" : "expires"} on ${end.toUTCString()}`;
    const message = `the certificate ${relative(".", file)} ${when}. Clients and peers reject an expired certificate`;
    yield { path: ["tls"], message, at: "key" };
  }
}

function filesOf({ path, files }: SystemPart): string[] {
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory() !== true) return [path];
  const inside = files ?? readdirSync(path, { recursive: true, encoding: "utf8" });
  return inside.map((file) => join(path, file));
}

function expiryOf(file: string): Date | null {
  try {
    return findExpiry(readFileSync(file), Date.now() + soonMs);
  } catch {
    return null; // the code that needs the file reports the problem
  }
}
