type More = { status?: number; headers?: object; received?: object; encoding?: "base64" };

/** An entry of a HAR file. A string is a form or a page, and an object is JSON. */
export function entry(line: string, sent?: unknown, body: unknown = "", more: More = {}): object {
  const [method, path = ""] = line.split(" ");
  const { status = 200, headers, received, encoding } = more;
  const listOf = (all = {}) => Object.entries(all).map(([name, value]) => ({ name, value }));
  const contentOf = (value: unknown, mimeType: string) =>
    typeof value === "string"
      ? { mimeType, text: value }
      : { mimeType: "application/json", text: JSON.stringify(value) };
  const { mimeType, text } = contentOf(body, "text/html");
  const postData = contentOf(sent, "application/x-www-form-urlencoded");
  return {
    request: {
      method,
      url: new URL(path, "https://app.invalid"),
      headers: listOf(headers),
      postData,
    },
    response: {
      status,
      headers: listOf(received),
      content: { mimeType, encoding, text: Buffer.from(text).toString(encoding) },
    },
  };
}
