const { once } = require("node:events");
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
const publisher = connect();
// Each subscriber gives a fault another chance to hit a reconnection.
const subscribers = Array.from({ length: 8 }, () => connect());
// A reconnection drops a WATCH silently. This option is the workaround from issue 1686.
const idle = Array.from({ length: 4 }, () => connect({ maxRetriesPerRequest: 0 }));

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

function publish(ref) {
  const arrivals = subscribers.map((one) => once(one, ref, { signal: AbortSignal.timeout(2000) }));
  return Promise.all([publisher.publish("news", ref), ...arrivals]);
}

function subscribe(client) {
  if (process.env.WORKAROUND) client.on("ready", () => client.subscribe("news").catch(logError));
  client.setMaxListeners(0);
  return client.on("message", (_, ref) => client.emit(ref)).subscribe("news");
}

void Promise.all(subscribers.map(subscribe)).then(() => serve({ append, publish }));
