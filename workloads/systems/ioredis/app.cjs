const { EventEmitter, once } = require("node:events");
const Redis = require("ioredis");
const { logError, serve } = require("../npm/serve.cjs");

const connect = (options) =>
  new Redis({
    name: "main",
    sentinels: [{ host: "sentinel", port: 6379 }],
    failoverDetector: true,
    sentinelCommandTimeout: 2000,
    // By default, a command whose response was lost runs twice.
    autoResendUnfulfilledCommands: false,
    ...options,
  }).on("error", logError);
const [publisher, subscriber] = [connect(), connect()];
// A reconnection drops a WATCH silently. This option is the workaround from issue 1686.
const idle = Array.from({ length: 4 }, () => connect({ maxRetriesPerRequest: 0 }));
const messages = new EventEmitter();

async function append(ref) {
  // WATCH belongs to a connection, so a transaction needs its own.
  const client = idle.shift();
  if (client === undefined) throw new Error("all connections are busy");
  try {
    await client.watch("list");
    const length = await client.llen("list");
    return await client.multi().rpush("list", `${length} ${ref}`).exec();
  } finally {
    idle.push(client);
  }
}

async function main() {
  await subscriber.on("message", (_, ref) => messages.emit(ref)).subscribe("news");
  if (process.env.WORKAROUND)
    subscriber.on("ready", () => subscriber.subscribe("news").catch(logError));
  serve({
    append,
    publish: (ref) =>
      Promise.all([
        once(messages, ref, { signal: AbortSignal.timeout(2000) }),
        publisher.publish("news", ref),
      ]),
  });
}

main();
