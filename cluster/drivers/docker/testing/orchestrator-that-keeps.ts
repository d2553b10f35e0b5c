import { bootEcho, requestUntilResponse } from "./boot-echo.ts";

// An orchestrator that leaves its node running, prints how to reach it, and exits.

const cluster = await bootEcho({ run: process.argv[2] ?? "orchestrator" });
await requestUntilResponse(cluster, "n1");
process.stdout.write(JSON.stringify(await cluster.keep()));
