import { mkdtemp, rm } from "node:fs/promises";
import { createServer, type RequestListener, type Server } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Test } from "tap";
import { setEnvironment } from "./set-environment.ts";

/** Starts a mock engine and points `DOCKER_HOST` at it. `variables` are set as well, until the test ends. */
export async function serveEngine(
  t: Test,
  onCall: RequestListener,
  variables: Readonly<Record<string, string>> = {},
): Promise<Server> {
  // The path of a socket has at most 107 bytes.
  const folder = await mkdtemp(join(tmpdir(), "engine-"));
  const socket = join(folder, "engine.sock");
  const server = createServer(onCall);
  await new Promise<void>((resolve) => server.listen(socket, resolve));
  t.teardown(() => {
    server.closeAllConnections();
    server.close();
    return rm(folder, { recursive: true });
  });
  setEnvironment(t, { DOCKER_HOST: `unix://${socket}`, ...variables });
  return server;
}
