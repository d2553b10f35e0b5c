import { checkers } from "porcupine-ts";
import { messageOf } from "porcupine-ts/internal";
import type { Diagnostic } from "../yaml/diagnostic.ts";
import { listIn, type Mapping, mappingIn } from "../yaml/yaml-source.ts";

/** The `logs` checker needs valid regular expressions, and something to search for. Takes the unvalidated workload. */
export function* checkLogPatterns({ check }: Mapping): Generator<Diagnostic> {
  for (const [at, written] of listIn(check).map(mappingIn).entries()) {
    if (!checkers[String(written["checker"])]?.needsLogs) continue;
    if (written["defaults"] === false && listIn(written["patterns"]).length === 0) {
      const message = `check[${at}]: with defaults: false, expected at least one entry in patterns`;
      yield { path: ["check", at, "defaults"], message };
    }
    for (const key of ["patterns", "allow"]) {
      for (const [position, source] of listIn(written[key]).entries()) {
        try {
          new RegExp(String(source));
        } catch (error) {
          const message = `check[${at}].${key}[${position}]: ${messageOf(error)}. To match a special character, put a backslash before it`;
          yield { path: ["check", at, key, position], message };
        }
      }
    }
  }
}
