import type { RequestListener } from "node:http";
import { text as readText } from "node:stream/consumers";
import type { Provider } from "./provider.ts";

export function serveRoutes(provider: Provider): RequestListener {
  return (request, response) => {
    const { socket, method = "", url = "", headers } = request;
    readText(request)
      .then((text) => {
        const made = provider.respond({
          source: socket.remoteAddress ?? "",
          method,
          url,
          headers,
          text,
        });
        response.writeHead(made.status, made.headers).end(made.text);
      })
      .catch(() => response.destroy()); // a fault has reset the connection
  };
}
