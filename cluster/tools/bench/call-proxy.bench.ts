import { fork } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { fileURLToPath } from "node:url";
import { ProxyCore } from "../../applications/call-proxy/proxy-core.ts";
import type { Exchange } from "../../applications/call-proxy/testing/replay.ts";
import { check } from "./soak/requirements.ts";

// Plays both sides of a recorded exchange, and repeats its last call. The proxy has its own process, as it has in a pod.

const host = "127.0.0.1";
const recordings = ["postgres-psycopg2", "mysql-pdo_mysql", "redis-redis", "http-fetch"];
const batch = 500;

if (process.send === undefined) for (const name of recordings) await measure(name);
else {
  const core = new ProxyCore({ caller: "app", node: "app" });
  // An aim makes the proxy withhold each request until it has a name, which is the slower path.
  core.setAim(
    { caller: "app", callee: "db", name: "none", fault: "reset-before", occurrence: 1 },
    true,
  );
  process.on("disconnect", () => core.close());
  process.on("message", () => {
    global.gc?.();
    const { heapUsed, external } = process.memoryUsage();
    const { calls, dropped } = core.takeLog();
    process.send?.({ megabytes: (heapUsed + external) / 1e6, calls: calls.length + dropped });
  });
  process.send(await core.listen({ callee: "db", host, port: Number(process.argv[2]) }));
}

async function measure(name: string): Promise<void> {
  const file = new URL(
    `../../applications/call-proxy/testdata/exchanges/${name}.jsonl`,
    import.meta.url,
  );
  const exchange: Exchange = readFileSync(file, "utf8")
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));
  const call = exchange.slice(exchange.findLastIndex(([side]) => side === "requests"));
  const pipeline = (["requests", "responses"] as const).map(
    (side) =>
      [
        side,
        call
          .map(([its, text]) => (its === side ? text : ""))
          .join("")
          .repeat(batch),
      ] as const,
  );
  const server = createServer({ noDelay: true }).listen(0, host);
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  const proxy = fork(fileURLToPath(import.meta.url), [`${port}`], {
    execArgv: [...process.execArgv, "--expose-gc"],
  });
  // The first connection is the proxy's probe.
  const [[proxyPort]] = await Promise.all([once(proxy, "message"), once(server, "connection")]);

  const open = async (port: number): Promise<Ends> => [
    connect({ host, port, noDelay: true }),
    (await once(server, "connection"))[0],
  ];
  const [direct, proxied] = [await open(port), await open(proxyPort)];
  await play(proxied, exchange);
  const addedMs = (await medianMs(proxied, call)) - (await medianMs(direct, call));
  check(`${name}: the median call takes under 1 ms more: ${addedMs.toFixed(3)} ms`, addedMs < 1);

  async function memoryAfter(calls: number): Promise<{ megabytes: number; calls: number }> {
    for (let sent = 0; sent < calls; sent += batch) await play(proxied, pipeline);
    proxy.send("measure");
    return (await once(proxy, "message"))[0];
  }
  const [early, late] = [await memoryAfter(50_000), await memoryAfter(1_000_000)];
  check(
    `${name}: memory stays flat: ${early.megabytes.toFixed(1)} MB with a full log, ${late.megabytes.toFixed(1)} MB after ${late.calls} more calls`,
    late.calls === 1_000_000 && late.megabytes < early.megabytes + 5,
  );
  for (const socket of [...direct, ...proxied]) socket.destroy();
  proxy.disconnect();
  server.close();
}

type Ends = readonly [caller: Socket, callee: Socket];

async function play([caller, callee]: Ends, exchange: Exchange): Promise<void> {
  for (const [side, text] of exchange) {
    const [from, to] = side === "requests" ? [caller, callee] : [callee, caller];
    from.write(text, "latin1");
    while (to.bytesRead < from.bytesWritten) await once(to, "data");
  }
}

async function medianMs(ends: Ends, call: Exchange): Promise<number> {
  const times: number[] = [];
  while (times.length < 5000) {
    const startMs = performance.now();
    await play(ends, call);
    times.push(performance.now() - startMs);
  }
  return times.sort((a, b) => a - b)[times.length / 2] ?? Number.NaN;
}
