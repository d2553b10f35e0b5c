import { createServer } from "node:net";
import { Duplex } from "node:stream";
import { mirrorPort } from "./relay-objects.ts";
import { serveRelay } from "./serve-relay.ts";

// Runs in the relay's pod. The clients' connections arrive on standard input, so only the caller of `kubectl exec` can use it.

serveRelay(Duplex.from({ readable: process.stdin, writable: process.stdout }));
process.stdin.on("close", () => process.exit(0));

createServer((socket) => {
  socket.on("error", () => socket.destroy()); // the caller is gone
  socket.end(socket.remoteAddress ?? "");
}).listen(mirrorPort, "0.0.0.0");
