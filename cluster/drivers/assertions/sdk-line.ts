import type { AssertionEvent, AssertionKind, OutputNote } from "../../interfaces/assertions.ts";

type Fields = Readonly<Record<string, unknown>>;

const textMax = 300;
const detailsMax = 8_000;

/** The Go SDK fails this assertion itself in every static binary, to ask for a feature of the Antithesis platform. */
const aboutTheBuild = "Go application under test compiled with CGO enabled";

/** A string, or a number that `JSON.parse` would reject (Python writes NaN, and C++ writes nan) or round. */
const stringOrOddNumber =
  /"[^"\\]*(?:\\.[^"\\]*)*"|-?(?:NaN|nan|Infinity|inf)|(?<![\w.+-])-?\d{16,}(?![\w.])/g;

const active: OutputNote = { kind: "sdk", message: "" };

/** Interprets one line of an Antithesis SDK. `isLast`: no newline follows, so a kill may have cut it off. */
export function parseSdkLine(line: string, isLast: boolean): AssertionEvent | OutputNote {
  const lost = {
    kind: "lost",
    message: `a line is not valid SDK output: ${clip(line, 120)}`,
  } as const;
  let parsed: unknown;
  try {
    parsed = JSON.parse(line.replace(stringOrOddNumber, (at) => (at[0] === '"' ? at : `"${at}"`)));
  } catch {
    return isLast && cannotBeFailure(line) ? active : lost;
  }
  const { antithesis_assert: assertion } = fieldsOf(parsed);
  if (assertion === undefined) return active;
  const { message, hit, condition, location, details } = fieldsOf(assertion);
  const kind = kindOf(fieldsOf(assertion));
  if (kind === null || typeof message !== "string") return lost;
  if (message === aboutTheBuild) return active;
  const event = { message: clip(message, textMax), location: locationOf(fieldsOf(location)) };
  if (hit === false) return { kind, outcome: "declared", ...event };
  // SDKs disagree on the `condition` of a reachability assertion, so only its being hit counts.
  if (kind === "reachable") return { kind, outcome: "true", ...event };
  if (kind !== "unreachable" && typeof condition !== "boolean") return lost;
  if (kind !== "unreachable" && condition) return { kind, outcome: "true", ...event };
  if (kind === "sometimes") return { kind, outcome: "false", ...event };
  const json = JSON.stringify(details ?? {});
  const extra = json === "{}" ? {} : { details: clip(json, detailsMax) };
  return { kind, outcome: "failed", ...event, ...extra };
}

function kindOf({ assert_type: type, must_hit: mustHit }: Fields): AssertionKind | null {
  if (type === "sometimes") return type;
  if (type === "always") return mustHit === false ? "always-or-unreachable" : type;
  if (type !== "reachability" || typeof mustHit !== "boolean") return null;
  return mustHit ? "reachable" : "unreachable";
}

function locationOf({ file, begin_line: line }: Fields): string {
  if (typeof file !== "string" || file === "") return "";
  return clip(typeof line === "number" && line > 0 ? `${file}:${line}` : file, textMax);
}

/** Whether the start of a line already rules out a failure. The SDKs write the keys in different orders. */
function cannotBeFailure(start: string): boolean {
  const [own = "", ...others] = start.split('"antithesis_assert"').slice(1);
  if (own === "") return /^\{\s*"antithesis_(?!assert")\w+"/.test(start);
  const [fields = ""] = own.split('"details"');
  const isTrue = /"condition": ?true/.test(fields) && /"assert_type": ?"always"/.test(fields);
  return (
    others.length === 0 && (isTrue || /"hit": ?false|"assert_type": ?"sometimes"/.test(fields))
  );
}

function fieldsOf(value: unknown): Fields {
  return typeof value === "object" && value !== null ? (value as Fields) : {};
}

function clip(text: string, max: number): string {
  return text.length > max ? `${text.slice(0, max)}…` : text;
}
