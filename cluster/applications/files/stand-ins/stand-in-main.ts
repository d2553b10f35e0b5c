import { readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import {
  type StandIn,
  type StandInControl,
  standInControlPort,
  standInFiles,
  standInServer,
} from "../../../interfaces/stand-ins.ts";
import { Provider } from "./provider.ts";
import { serveRoutes } from "./serve-routes.ts";

// Runs as the only process in the container of a stand-in.

const { port = 80, routes }: StandIn = JSON.parse(readFileSync(standInFiles.routes, "utf8"));
const provider = new Provider(routes, (line) => process.stdout.write(`${line}\n`));

const service = createServer(standInServer, serveRoutes(provider));
const control = createServer((request, response) => {
  json(request)
    .then((sent) => {
      const { name, args } = sent as { name: keyof StandInControl; args: never };
      response.end(JSON.stringify(provider[name](args) ?? null));
    })
    .catch(() => response.destroy());
});

control.listen(standInControlPort, "127.0.0.1", () =>
  service.listen(port, "0.0.0.0", () => writeFileSync(standInFiles.ready, "")),
);
