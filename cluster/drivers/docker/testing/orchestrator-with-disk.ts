import { DiskWriter } from "./disk-writer.ts";

// An orchestrator for tests to kill. It boots a node on its own disk, and prints a line. With `stall`, the node is by then
// blocked in a write. Otherwise the node loses power over and over.

const [run = "", need, mode] = process.argv.slice(2);
const writer = await DiskWriter.boot(run, need === "fuse" ? "disk-io" : "power-loss");
if (mode === "stall") {
  await writer.setDisk({ isStalled: true });
  await writer.request("/write/append", 500);
}
process.stdout.write("ready\n");
setInterval(() => {}, 1_000);
while (mode !== "stall") await writer.loseWrites("none");
