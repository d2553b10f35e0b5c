import { createInterface } from "node:readline";

// A client program that responds immediately, as for an empty store.

for await (const line of createInterface({ input: process.stdin })) {
  const { id, f } = JSON.parse(line);
  const value = f === "read" ? null : undefined;
  process.stdout.write(`${JSON.stringify({ id, type: "ok", value })}\n`);
}
