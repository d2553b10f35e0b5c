import { HistoryError, messageOf, refuse } from "../base/errors.ts";
import { isObject } from "../base/json.ts";
import { isCount } from "../base/numbers.ts";
import type { HistoryHeader, Op } from "./history.ts";

/**
 * The text format of a history: JSON lines, with the header first and then one op per line in journal order.
 *
 * A parsed op keeps all its fields, so fields that this version does not know survive a round trip. Errors are `HistoryError`s
 * with the line number. `porcupine-ts/node` reads the files.
 */

/** The maximum number of characters of a line that a message shows. */
const shownMax = 80;
const types: ReadonlySet<unknown> = new Set(["invoke", "ok", "fail", "info"]);

/** Parses the first line. `line` counts from 1 and is used only in messages. */
export function parseHeader(text: string, line = 1): HistoryHeader {
  const fields = parseObject(text, line);
  expect(fields["whitewater"] === 1, `"whitewater": 1`, fields["whitewater"], line);
  for (const name of ["run", "subject", "model"]) {
    expect(typeof fields[name] === "string", `a string as "${name}"`, fields[name], line);
  }
  expect(typeof fields["seed"] === "number", `a number as "seed"`, fields["seed"], line);
  return fields as HistoryHeader;
}

/** The header's line, without line end. */
export function formatHeader(header: HistoryHeader): string {
  return JSON.stringify(header);
}

/** Parses a line after the first. `line` counts from 1 and is used only in messages. */
export function parseOp(text: string, line: number): Op {
  return toOp(parseObject(text, line), line);
}

/** Converts the fields of a line to an op. Throws `HistoryError` if they are not a valid op. */
export function toOp(fields: Readonly<Record<string, unknown>>, line: number): Op {
  const { index, time, process, type, f, key, error, node } = fields;
  expect(isCount(index), `an integer >= 0 as "index"`, index, line);
  expect(typeof time === "number" && Number.isFinite(time), `a number as "time"`, time, line);
  const isProcess = isCount(process) || process === "nemesis";
  expect(isProcess, `an integer >= 0 or "nemesis" as "process"`, process, line);
  expect(types.has(type), `"invoke", "ok", "fail" or "info" as "type"`, type, line);
  expect(typeof f === "string", `a string as "f"`, f, line);
  expect(key === undefined || typeof key === "string", `a string as "key"`, key, line);
  expect(error === undefined || typeof error === "string", `a string as "error"`, error, line);
  expect(node === undefined || typeof node === "string", `a string as "node"`, node, line);
  return fields as Op;
}

/** The op's line, without line end. */
export function formatOp(op: Op): string {
  return JSON.stringify(op);
}

/** Parses one line of any kind. `line` is used only in messages. */
export function parseObject(text: string, line: number): Record<string, unknown> {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (cause) {
    const got = messageOf(cause);
    const message = `line ${line} is not JSON: expected one JSON object per line, got ${got}`;
    throw new HistoryError(message, { line }, { cause });
  }
  if (isObject(value)) return value;
  const got = text.slice(0, shownMax);
  throw new HistoryError(`line ${line} is not a JSON object: expected one per line, got ${got}`, {
    line,
  });
}

function expect(holds: boolean, what: string, got: unknown, line: number): void {
  if (holds) return;
  const seen = got === undefined ? "nothing" : JSON.stringify(got);
  refuse(line, `expected ${what}, got ${seen}`);
}
