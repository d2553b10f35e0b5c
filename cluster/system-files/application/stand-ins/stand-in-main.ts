import { readFileSync, writeFileSync } from "node:fs";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import { text as readText } from "node:stream/consumers";
import {
  type StandIn,
  type StandInControl,
  standInControlPort,
  standInFiles,
} from "../../../interfaces/stand-ins.ts";
import { Provider } from "./provider.ts";

// Runs as the only process in the container of a stand-in.

const { port = 80, routes }: StandIn = JSON.parse(readFileSync(standInFiles.routes, "utf8"));
const provider = new Provider(routes, (line) => process.stdout.write(`${line}\n`));

function serve(handle: (text: string, request: IncomingMessage, response: ServerResponse) => void) {
  // Closing an idle connection can race with a request, which would be a fault that no schedule has.
  return createServer({ keepAliveTimeout: 0 }, (request, response) => {
    readText(request)
      .then((text) => handle(text, request, response))
      .catch(() => response.destroy()); // a fault has reset the connection
  });
}

const service = serve((text, { socket, method = "", url = "", headers }, response) => {
  const made = provider.respond({ source: socket.remoteAddress ?? "", method, url, headers, text });
  response.writeHead(made.status, made.headers).end(made.text);
});
const control = serve((text, _, response) => {
  const { name, args } = JSON.parse(text) as { name: keyof StandInControl; args: never };
  response.end(JSON.stringify(provider[name](args) ?? null));
});

control.listen(standInControlPort, "127.0.0.1", () =>
  service.listen(port, "0.0.0.0", () => writeFileSync(standInFiles.ready, "")),
);
