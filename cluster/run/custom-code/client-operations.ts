import type { Op } from "porcupine-ts";
import { exchangesIn } from "porcupine-ts/internal";
import type { ClientOperation } from "./api.ts";

/** The operation of each client line, by the line's index. Unlike `pairOperations`, it keeps failed operations. */
export function operationsByLine(lines: readonly Op[]): Map<number, ClientOperation> {
  const byLine = new Map<number, ClientOperation>();
  for (const { call, end } of exchangesIn(lines)) {
    const { index, process, f, key, value: input, time: start, callId, user, journey } = call;
    const operation = {
      index,
      process: Number(process),
      f,
      key,
      input,
      start,
      ...(callId && { callId }),
      ...(user !== undefined && { user }),
      ...(journey && { journey }),
      type: end?.type ?? "info",
      end: end === null || end.type === "info" ? Number.POSITIVE_INFINITY : end.time,
      ...(end && { error: end.error, node: end.node }),
      ...(end?.type === "ok" && { output: end.value }),
    } as ClientOperation;
    for (const line of [call, end ?? call]) byLine.set(line.index, operation);
  }
  return byLine;
}
