type Line = Record<string, unknown>;

const step = /^(\w+) ([\w-]+)(?:@(\w+))?(?: ([^\s=!?.]\S*))?(?: ([=!?]|\.\.\.) ?(\S*))?$/;
const types: Readonly<Record<string, string>> = { "=": "ok", "!": "fail", "?": "info" };

/**
 * Expands a sketch into the lines of a history. Steps are separated by `;`, and have the form `PROCESS F[@KEY] [VALUE] [OUTCOME]`.
 * The outcome is `= RESULT`, `! ERROR`, `?` for unknown, or `...` if the next step of that process completes the call.
 * Values are JSON without spaces, in which words need no quotes. The step `wait` takes a minute.
 */
export function sketchHistory(sketch: string): Line[] {
  const lines: Line[] = [];
  const open = new Set<string>();
  let time = 0;
  for (const text of sketch.split(/;\s*/)) {
    time += text === "wait" ? 60e9 : 1e7;
    if (text === "wait") continue;
    const [, process, f, key, input = "null", sign = "=", output] = step.exec(text) ?? [];
    if (process === undefined) throw new Error(`not a step: ${text}`);
    const call = { process: parse(process), f, ...(key && { key }), value: parse(input), time };
    if (!open.delete(process)) lines.push({ ...call, type: "invoke" });
    const result = output && (sign === "=" ? { value: parse(output) } : { error: output });
    if (sign === "...") open.add(process);
    else lines.push({ ...call, type: types[sign], time: time + 1e6, ...result });
  }
  return lines;
}

function parse(text: string): unknown {
  return JSON.parse(text.replace(/\b(?!null\b)[a-z]+/g, '"$&"'));
}

/** Formats a value as Jepsen does, with keywords for strings. */
export function toEdn(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(toEdn).join(" ")}]`;
  if (typeof value === "string") return /^\d+$/.test(value) ? value : `:${value}`;
  if (value === null || typeof value !== "object") return String(value ?? "nil");
  return `{${Object.entries(value).flat().map(toEdn).join(" ")}}`;
}
