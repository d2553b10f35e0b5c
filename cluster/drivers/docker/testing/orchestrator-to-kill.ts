import { bootEcho, requestUntilResponse } from "./boot-echo.ts";

// An orchestrator for tests to kill. It boots one node, prints a line, and waits.

const cluster = await bootEcho({ run: process.argv[2] ?? "orchestrator" });
await requestUntilResponse(cluster, "n1");
process.stdout.write("booted\n");
setInterval(() => {}, 1_000);
