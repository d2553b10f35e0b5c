import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Test } from "tap";

const isRequired = process.env["WHITEWATER_REQUIRE_DOCKER"] === "1";

/** The reason for skipping tests that need Redis; false if Redis is installed, as it is in CI. */
export const withoutRedis: string | false =
  !isRequired && spawnSync("redis-server", ["--version"]).error !== undefined
    ? "redis-server is not installed"
    : false;

/** Starts a Redis that stops when the test ends. Returns its port on 127.0.0.1. */
export async function startRedis(t: Test): Promise<number> {
  const folder = mkdtempSync(join(tmpdir(), "whitewater-redis-"));
  const port = await findFreePort();
  const flags = ["--bind", "127.0.0.1", "--port", `${port}`, "--dir", folder, "--save", ""];
  const server = spawn("redis-server", flags, { stdio: ["ignore", "pipe", "inherit"] });
  t.teardown(async () => {
    server.kill("SIGKILL");
    await once(server, "close");
    rmSync(folder, { recursive: true });
  });
  let output = "";
  for await (const chunk of server.stdout) {
    output += chunk;
    if (output.includes("Ready to accept connections")) return port;
  }
  throw new Error(`redis-server has ended:\n${output}`);
}

export async function findFreePort(): Promise<number> {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const address = server.address();
  server.close();
  await once(server, "close");
  if (typeof address === "object" && address !== null) return address.port;
  throw new Error("no port is free");
}
