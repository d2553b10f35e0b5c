import { fileURLToPath } from "node:url";
import { processDriver } from "../../drivers/process/process-driver.ts";
import { capabilities } from "../../drivers/real-control.ts";

// A process for tests to kill. It boots three nodes, freezes one, prints `ready` and waits.

const cluster = await processDriver().boot({
  run: "orphans",
  systemName: "echo",
  deployment: { kind: "program", programFile: fileURLToPath(new URL("echo.ts", import.meta.url)) },
  options: {},
  nodes: ["n1", "n2", "n3"],
  needs: capabilities,
  originNs: Number(process.hrtime.bigint()),
  seed: 1,
  onProgress: () => undefined,
  signal: new AbortController().signal,
});
cluster.control.pause("n2", () => process.stdout.write("ready\n"));
