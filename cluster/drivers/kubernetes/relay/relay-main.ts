import { createServer } from "node:net";
import { mirrorPort } from "./relay-objects.ts";
import { Tunnel } from "./tunnel.ts";

// Runs in the relay's pod. The clients' connections arrive on standard input, so only the caller of `kubectl exec` can use it.

new Tunnel(process.stdin, process.stdout, "relay");
process.stdin.on("close", () => process.exit(0));

createServer((socket) => {
  socket.on("error", () => socket.destroy()); // the caller is gone
  socket.end(socket.remoteAddress ?? "");
}).listen(mirrorPort, "0.0.0.0");
