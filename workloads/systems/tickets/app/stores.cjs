const { Pool } = require("pg");
const { createClient } = require("@redis/client");

const bug = process.env.BUG;
const logError = ({ message }) => console.log(`connection error: ${message}`);

const pool = new Pool({
  host: "postgres",
  user: "postgres",
  max: 5,
  connectionTimeoutMillis: 1000,
  query_timeout: 1000,
});
pool.on("error", logError).on("connect", (client) => client.on("error", logError));

const query = async (sql, values, client = pool) => (await client.query(sql, values)).rows;

async function transaction(work) {
  const client = await pool.connect();
  try {
    await client.query("BEGIN");
    await work((sql, values) => query(sql, values, client));
    await client.query("COMMIT");
    client.release();
  } catch (error) {
    // Closing the connection rolls back, even if the server does not respond.
    client.release(true);
    throw error;
  }
}

let connecting = null;

async function connect() {
  const client = createClient({
    socket: { host: "redis", reconnectStrategy: () => new Error("the connection is closed") },
  });
  client.on("error", (error) => {
    logError(error);
    // BUG: the closed client is used forever.
    if (bug !== "no-reconnect") connecting = null;
  });
  await client.connect();
  return client;
}

async function redis(...words) {
  connecting ??= connect();
  return (await connecting).sendCommand(words.map(String));
}

/** A slow reader must not put an old title back, so an invalidated entry keeps its version. */
const setUnlessOlder = `
  if tonumber(ARGV[1]) >= tonumber(redis.call("HGET", KEYS[1], "version") or 0) then
    redis.call("HSET", KEYS[1], "version", ARGV[1], "title", ARGV[2])
  end`;

const cacheShow = ({ id, version, title = "" }) =>
  redis("EVAL", setUnlessOlder, 1, `show:${id}`, version, title);

/** A message is a job for the worker, or the invalidation of a cached show. */
const publish = ({ job, stale }) =>
  job ? redis("XADD", "jobs", "*", "job", JSON.stringify(job)) : cacheShow(stale);

module.exports = { bug, query, transaction, redis, cacheShow, publish };
