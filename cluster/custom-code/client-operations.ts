import type { Op } from "porcupine-ts";
import type { ClientOperation } from "./api.ts";

/** The operation of each client line, by the line's index. Unlike `pairOperations`, it keeps failed operations. */
export function operationsByLine(lines: readonly Op[]): Map<number, ClientOperation> {
  const byLine = new Map<number, ClientOperation>();
  const pending = new Map<number, ClientOperation>();
  for (const { index, process, f, key, type, value, error, node, time, callId } of lines) {
    if (process === "nemesis") continue;
    if (type === "invoke") {
      const call = { index, process, f, key, input: value, start: time, ...(callId && { callId }) };
      pending.set(process, { ...call, type: "info", end: Number.POSITIVE_INFINITY });
    }
    const operation = pending.get(process);
    if (operation === undefined) continue;
    byLine.set(index, operation);
    if (type !== "invoke") Object.assign(operation, { type, error, node });
    if (type === "ok") Object.assign(operation, { output: value });
    if (type === "ok" || type === "fail") Object.assign(operation, { end: time });
  }
  return byLine;
}
