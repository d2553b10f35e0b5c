const [quote, comma, zero, colon, openList, backslash, openObject] = [34, 44, 48, 58, 91, 92, 123];

/** The parser's position. It is shared, because an object for each value would cost more than parsing it. */
let at = 0;

/** Parses the output of `canonicalJson`. `JSON.parse` is slow for short strings, because it interns them. */
export function parseCanonical(text: string): unknown {
  at = 0;
  return text.includes("\\") || text.includes("__proto__") ? JSON.parse(text) : next(text);
}

function next(text: string): unknown {
  const from = at;
  const first = text.charCodeAt(at++);
  if (first === quote) {
    at = text.indexOf('"', at) + 1;
    return text.slice(from + 1, at - 1);
  }
  if (first === openList) return list(text);
  if (first === openObject) {
    const [parts, fields] = [list(text), {} as Record<string, unknown>];
    for (let i = 0; i < parts.length; i += 2) fields[parts[i] as string] = parts[i + 1];
    return fields;
  }
  let number = 0;
  for (at = from; at < text.length; at++) {
    const code = text.charCodeAt(at);
    if (code === comma || closes(code)) break;
    number = code >= zero && code < zero + 10 ? number * 10 + (code - zero) : NaN;
  }
  return number < 1e15 ? number : JSON.parse(text.slice(from, at));
}

/** The elements up to the closing bracket. For an object, these are its names and values in turn. */
function list(text: string): unknown[] {
  if (closes(text.charCodeAt(at++))) return [];
  at--;
  const first = next(text);
  if (closes(text.charCodeAt(at++))) return [first];
  // Most lists are pairs, and `push` would reserve far more space.
  const parts = [first, next(text)];
  while (!closes(text.charCodeAt(at++))) parts.push(next(text));
  return parts;
}

/** Where the element, name or field that starts at `from` ends, in the JSON of a list or an object without white space. */
export function endOfElement(json: Uint8Array, from: number): number {
  const last = json.length - 1;
  let end = from;
  for (let depth = 0; end < last; end++) {
    const byte = json[end] as number;
    if (byte === quote) {
      for (end++; end < last && json[end] !== quote; end++) if (json[end] === backslash) end++;
    } else if (byte === openList || byte === openObject) depth++;
    else if (closes(byte) ? depth-- === 0 : depth === 0 && (byte === comma || byte === colon))
      break;
  }
  return end;
}

/** In ASCII, `]` and `}` come two after `[` and `{`. */
function closes(code: number): boolean {
  return code === openList + 2 || code === openObject + 2;
}
