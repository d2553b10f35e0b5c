import { type Format, formats, type History } from "porcupine-ts";
import { formatHeader, formatOp } from "porcupine-ts/internal";
import { maskOp } from "../../../interfaces/secrets/mask-data.ts";
import type { NamedCheck } from "./check-request.ts";

/** Passes these lines to a report, without their secrets. */
export function maskedReader({
  header,
  ops,
}: Pick<History, "header" | "ops">): NonNullable<NamedCheck["read"]> {
  return (sink) => {
    const reader = (formats["jsonl"] as Format).open(sink, "absent", undefined);
    reader.push(Buffer.from(`${formatHeader(header)}\n`));
    for (const op of ops) reader.push(Buffer.from(`${formatOp(maskOp(op))}\n`));
    return reader.end();
  };
}
