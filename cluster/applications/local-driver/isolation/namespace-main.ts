import { execFileSync, spawnSync } from "node:child_process";
import { forwarder, whyClosed } from "../forwarder.ts";
import { openChannel } from "./channel.ts";

// Runs in a new network and mount namespace, and keeps them alive until Whitewater disconnects or exits.

const channel = openChannel(process, (command) => {
  if (command.kind === "prepare") return prepare(command.addresses, command.fstab);
  const inside = { host: "127.0.0.1", port: command.port };
  if (command.kind === "whyClosed") return whyClosed(inside);
  return forwarder(inside, channel.listen).start(inside);
});
process.on("disconnect", () => process.exit(0));

/** Returns the errors of `mount`. It also fails for a socket that has just gone, so the caller judges the result. */
function prepare(addresses: readonly string[], fstab: string): string {
  const changes = ["link set lo up", ...addresses.map((ip) => `address replace ${ip} dev lo`)];
  execFileSync("ip", ["-batch", "-"], { input: changes.join("\n"), stdio: "pipe" });
  const { error, stderr } = spawnSync("mount", ["--all", "--no-mtab", "--fstab", fstab]);
  return String(error ?? stderr);
}
