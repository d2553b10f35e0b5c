import { join } from "node:path";
import { projectRoot } from "../../interfaces/utilities/project.ts";

/**
 * The files of a small application on the Redis at `port`. Unless FIXED is set, two likes at once lose one, and a payment whose
 * response is lost is charged again. A shell starts the server as a child, as `npm start` does.
 */
export function shopFiles(port: number): { "shop.cjs": string; "system.yaml": string } {
  return {
    "shop.cjs": `const { text } = require("node:stream/consumers");
const Redis = require(${JSON.stringify(join(projectRoot, "node_modules/ioredis"))});
const { FIXED, PAYMENTS, PORT, REDIS_URL } = process.env;
const redis = new Redis(REDIS_URL).on("error", () => {});
require("node:fs").writeFileSync("pid", String(process.pid));
async function respond({ method, url }, body) {
  const [, , id, action] = url.split("/");
  if (method === "GET" && !id) return [200, await redis.lrange("names", 0, -1)];
  if (!id) {
    if (!(await redis.setnx("name:" + body.name, 1))) return [409, {}];
    const made = await redis.incr("ids");
    await redis.multi().hset("item:" + made, body).rpush("names", body.name).exec();
    return [201, { id: made }];
  }
  const key = "item:" + id;
  if (action === "like" && FIXED) await redis.hincrby(key, "likes", 1);
  else if (action === "like") await redis.hset(key, "likes", Number(await redis.hget(key, "likes")) + 1);
  else if (action === "pay") {
    const charge = { method: "POST", body: await redis.hget(key, "name"), headers: FIXED ? { key } : {} };
    if (process.env.UNROUTED) await fetch(PAYMENTS + "/other").catch(() => {});
    if (process.env.LATE) setTimeout(fetch, 700, PAYMENTS, charge);
    else await fetch(PAYMENTS, charge).catch(() => fetch(PAYMENTS, charge));
    await redis.hset(key, "paid", "yes");
  } else return [200, { ...(await redis.hgetall(key)), likes: Number(await redis.hget(key, "likes")) }];
  return [200, {}];
}
require("node:http").createServer(async (request, response) => {
  const [status, body] = await respond(request, JSON.parse((await text(request)) || "{}")).catch(() => [503, {}]);
  response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
}).listen(PORT, "127.0.0.1");
`,
    "system.yaml": `system: shop
local: node shop.cjs & wait
stores: { redis: "127.0.0.1:${port}" }
env:
  REDIS_URL: redis://\${addresses.redis}
  PAYMENTS: http://\${addresses.payments}/charges
standIns:
  payments:
    routes:
      charge: { http: POST /charges, value: "\${body}", idempotencyHeader: key }
journeys:
  item:
    - { name: add, args: { name: unique }, http: POST /items, body: "\${value}", value: "\${body.id}" }
    - { name: like, http: "POST /items/\${add}/like" }
    - { name: pay, http: "POST /items/\${add}/pay" }
timeouts: { drain: 100ms }
explore: { reads: ["GET /items/\${add}", GET /items] }
`,
  };
}
