// The `eventually` of a system with a client program. It reads the written object with a read-only operation instead of a
// request.
import { type Diagnostic, type Path, unexpected } from "../../../workloads/src/yaml/diagnostic.ts";
import type { Call, Eventually } from "../../interfaces/custom-operations.ts";
import { callValues } from "../../systems/clients/http-messages.ts";
import type { Converter } from "../../systems/converter.ts";
import { parseCustomOperations } from "../../systems/custom-operations.ts";
import type { EventuallyConfig, RequestConfig, SystemConfig } from "../../systems/system-config.ts";

/** A request, or a call to a client program. */
type LookupConfig = RequestConfig & Pick<EventuallyConfig, "operation" | "key" | "value">;

/** A lookup calls an operation if the system has a client program, and only then. */
export function* checkLookupKind(
  lookup: LookupConfig,
  path: Path,
  written: SystemConfig,
): Generator<Diagnostic> {
  const [misplaced, problem] =
    written.client === undefined
      ? [
          ["operation", "key", "value"],
          "applies only to the `eventually` request of a client program",
        ]
      : [["http", "tcp", "headers", "body", "form"], "a client program looks up with `operation`"];
  for (const key of misplaced.filter((one) => one in lookup))
    yield { path: [...path, key], message: `${key}: ${problem}`, at: "key" };
  if (written.client === undefined) return;
  const reads = [...parseCustomOperations(written)].flatMap(([f, one]) =>
    one.isReadOnly ? f : [],
  );
  const expected = `a custom operation with \`readOnly: true\` (${reads.join(", ") || "there is none"})`;
  if (lookup.operation === undefined)
    yield { path, message: `eventually: missing \`operation\`: expected ${expected}`, at: "key" };
  else if (!reads.includes(lookup.operation))
    yield unexpected([...path, "operation"], expected, lookup.operation, reads);
}

export function convertProgramLookup(
  { operation: f, key, value }: LookupConfig,
  path: Path,
  convert: Converter,
): Eventually["readOf"] {
  if (f === undefined) return undefined;
  const fill = convert.value({ key, value }, ["key", "value", "result"], path);
  return (call) => {
    const filled = fill(callValues(call)) as Omit<Call, "f">;
    return { f, key: filled.key?.toString(), value: filled.value };
  };
}

/** The order of the fields must not split an object in two. */
export function formatRead({ f, key, value }: Call): string {
  const sorted = (_: string, part: unknown) =>
    typeof part !== "object" || part === null || Array.isArray(part)
      ? part
      : Object.fromEntries(Object.entries(part).sort(([a], [b]) => (a < b ? -1 : 1)));
  return [f, key, JSON.stringify(value, sorted)].filter(Boolean).join(" ");
}
