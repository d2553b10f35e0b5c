import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import type { Test } from "tap";

export type Answer = (request: IncomingMessage, response: ServerResponse, body: string) => void;

/** A store whose versions are one revision across all keys, returned in the ETag. */
export function etagStore(): Answer {
  let revision = 100;
  const keys = new Map<string, { etag: string; value: string }>();
  return ({ method, url = "", headers }, response, body) => {
    const found = keys.get(url);
    if (method === "GET") {
      if (found === undefined) response.writeHead(404).end("no such key");
      else response.writeHead(200, { etag: found.etag }).end(found.value);
    } else if (headers["if-match"] !== found?.etag) response.writeHead(412).end();
    else {
      revision += 7;
      keys.set(url, { etag: `"r${revision}"`, value: body });
      response.writeHead(204).end();
    }
  };
}

/** The system file's operations for this store. */
export const etagOperations = `operations:
  get:
    http: GET /keys/\${key}
    ok: "\${status === 200 || status === 404}"
    value: "\${{ value: status === 404 ? null : body, version: headers.etag ?? 0 }}"
  put:
    http: PUT /keys/\${key}
    headers: { If-Match: "\${version || null}", If-None-Match: "\${version ? null : '*'}" }
    body: "\${value}"
    rejected: "\${status === 412 ? 'ErrVersion' : null}"
`;

/** Serves on a free port of 127.0.0.1 until the test ends. */
export async function listen(t: Test, answer: Answer): Promise<number> {
  const server = createServer(async (request, response) => {
    let body = "";
    for await (const chunk of request) body += chunk;
    answer(request, response, body);
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  t.teardown(() => {
    server.closeAllConnections();
    server.close();
  });
  return (server.address() as AddressInfo).port;
}
