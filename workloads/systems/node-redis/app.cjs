const { EventEmitter, once } = require("node:events");
const { createSentinel, WatchError } = require("redis");
const { logError, serve } = require("../npm/serve.cjs");

const sentinelRootNodes = [{ host: "sentinel", port: 6379 }];
const redis = createSentinel({
  name: "main",
  sentinelRootNodes,
  masterPoolSize: 5,
  scanInterval: 10_000,
});
const messages = new EventEmitter();
// The leases are kept, because each new one builds a class with all commands, which is slow.
const idle = [];

async function append(ref) {
  const client = idle.shift();
  if (client === undefined) throw new Error("all connections are busy");
  try {
    await client.watch("list");
    const length = await client.lLen("list");
    return await client.multi().rPush("list", `${length} ${ref}`).exec();
  } catch (error) {
    if (error instanceof WatchError) return null;
    throw error;
  } finally {
    idle.push(client);
  }
}

async function main() {
  await redis.on("error", logError).connect();
  await redis.subscribe("news", (ref) => messages.emit(ref));
  while (idle.length < 4) idle.push(await redis.acquire());
  serve({
    append,
    publish: (ref) =>
      Promise.all([
        once(messages, ref, { signal: AbortSignal.timeout(2000) }),
        redis.publish("news", ref),
      ]),
  });
}

void main();
