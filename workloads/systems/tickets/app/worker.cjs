const { once } = require("node:events");
const { Agent, request } = require("node:http");
const { setTimeout: sleep } = require("node:timers/promises");
const { bug, query, transaction, redis, publish } = require("./stores.cjs");

const redeliverAfterMs = 2000;
const consumer = ["workers", "worker"];
const batch = ["COUNT", 20];
const agent = new Agent({ keepAlive: true });

async function charge(job, key = job.ref, attempt = 1) {
  try {
    const sent = request("http://payments/charges", {
      method: "POST",
      headers: { "Idempotency-Key": key },
      agent,
      signal: AbortSignal.timeout(1000),
    });
    const [response] = await once(sent.end(JSON.stringify(job)), "response");
    if (response.resume().statusCode !== 200) throw new Error(`status ${response.statusCode}`);
  } catch (error) {
    if (attempt === 3) throw error;
    console.log(`retrying the charge for ${job.ref}: ${error.message}`);
    // BUG: a server error does not prove that nothing was charged.
    const startsOver = bug === "retry-after-500" && error.message === "status 500";
    // BUG: with a new key, the provider cannot tell a retry from a new charge.
    const nextKey = startsOver || bug === "unsafe-retry" ? `${job.ref}/${attempt}` : key;
    await charge(job, nextKey, attempt + 1);
  }
}

function issueTickets({ ref, seats }) {
  return transaction(async (sql) => {
    const fresh = await sql(
      "UPDATE bookings SET issued = true WHERE ref = $1 AND NOT issued RETURNING ref",
      [ref],
    );
    // BUG: a job that is delivered again issues its tickets again.
    if (fresh.length === 0 && bug !== "unsafe-handler") return;
    await sql("INSERT INTO tickets SELECT $1 FROM generate_series(1, $2)", [ref, seats]);
  });
}

async function handle([id, [, text]]) {
  const job = JSON.parse(text);
  const acknowledge = () =>
    redis("XDEL", "jobs", id).then(() => redis("XACK", "jobs", "workers", id));
  console.log(`received ${job.ref}`);
  try {
    // BUG: the queue never delivers this job again, even if the work fails.
    if (bug === "early-ack") await acknowledge();
    await charge(job);
    await issueTickets(job);
    console.log(`issued ${job.ref}`);
    await acknowledge();
  } catch ({ message }) {
    console.log(`${job.ref} failed: ${message}`);
  }
}

async function consume() {
  // This fails if the group exists.
  await redis("XGROUP", "CREATE", "jobs", "workers", 0, "MKSTREAM").catch(() => undefined);
  const [, overdue] = await redis("XAUTOCLAIM", "jobs", ...consumer, redeliverAfterMs, 0, ...batch);
  const read = await redis("XREADGROUP", "GROUP", ...consumer, ...batch, "STREAMS", "jobs", ">");
  await Promise.all([...overdue, ...(read?.[0][1] ?? [])].map(handle));
}

/** Publishes each message of the outbox at least once. */
async function relay() {
  const rows = await query("SELECT * FROM outbox ORDER BY id LIMIT 100");
  if (rows.length === 0) return;
  await Promise.all(rows.map(({ message }) => publish(message)));
  await query("DELETE FROM outbox WHERE id = ANY($1)", [rows.map(({ id }) => id)]);
}

async function poll(step) {
  for (;;) {
    await step().catch(({ message }) => console.log(`${step.name} failed: ${message}`));
    await sleep(100);
  }
}

void poll(relay);
void poll(consume);
