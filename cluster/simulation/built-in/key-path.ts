/** The store's paths are `/kv/KEY`, with the key percent-encoded, optionally followed by an action. */
const prefix = "/kv/";

/** The size of the caches of recent keys and paths. A lookup is faster than encoding or parsing again. */
const recentMax = 1024;
const paths = new Map<string, string>();
const places = new Map<string, Place>();

function remembered<Value>(
  recent: Map<string, Value>,
  text: string,
  make: (text: string) => Value,
): Value {
  const known = recent.get(text);
  if (known !== undefined) return known;
  const value = make(text);
  if (recent.size === recentMax) recent.clear();
  recent.set(text, value);
  return value;
}

export function pathOf(key: string): string {
  return remembered(paths, key, encode);
}

/** A parsed path. `key` is null if there is no key, and `action` is undefined if there is no action. */
type Place = { readonly key: string | null; readonly action: string | undefined };

export function placeOf(path: string): Place {
  return remembered(places, path, takeApart);
}

function encode(key: string): string {
  return `${prefix}${encodeURIComponent(key)}`;
}

function takeApart(path: string): Place {
  const slash = path.indexOf("/", prefix.length);
  const part = path.slice(prefix.length, slash < 0 ? path.length : slash);
  const action = slash < 0 ? undefined : path.slice(slash + 1);
  return { key: path.startsWith(prefix) ? decode(part) : null, action };
}

/** Returns null if the string is empty or is not valid percent-encoding. */
function decode(part: string): string | null {
  try {
    return decodeURIComponent(part) || null;
  } catch {
    // Decoding throws only for invalid percent-encoding.
    return null;
  }
}
