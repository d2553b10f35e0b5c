const { serve } = require("./serve.cjs");
const { bug, query, transaction, redis, cacheShow, publish } = require("./stores.cjs");

const addToOutbox = (sql, message) => sql("INSERT INTO outbox (message) VALUES ($1)", [message]);

async function book(_id, { ref, seats }) {
  let job;
  await transaction(async (sql) => {
    [job] = await sql(
      "INSERT INTO bookings VALUES ($1, $2) ON CONFLICT DO NOTHING RETURNING ref, seats",
      [ref, seats],
    );
    if (job && bug !== "publish-after-commit") await addToOutbox(sql, { job });
  });
  console.log(`booked ${ref}`);
  // BUG: a failure at this point leaves a booking without a job.
  if (job && bug === "publish-after-commit") await publish({ job });
  return { ref };
}

async function findBooking(ref) {
  const tickets = "SELECT count(*)::int FROM tickets WHERE ref = $1";
  return (
    await query(`SELECT seats, (${tickets}) AS tickets FROM bookings WHERE ref = $1`, [ref])
  )[0];
}

async function renameShow(id, { title }) {
  let stale;
  await transaction(async (sql) => {
    [stale] = await sql(
      `INSERT INTO shows VALUES ($1, $2) ON CONFLICT (id)
       DO UPDATE SET title = $2, version = shows.version + 1 RETURNING id, version`,
      [id, title],
    );
    if (bug !== "lost-invalidation") await addToOutbox(sql, { stale });
  });
  // BUG: nothing repeats an invalidation that failed.
  if (bug === "lost-invalidation")
    await publish({ stale }).catch(() => console.log(`could not invalidate ${id} for ${title}`));
  return { title };
}

async function findShow(id) {
  const title = await redis("HGET", `show:${id}`, "title");
  if (title) return { title };
  const [show] = await query("SELECT * FROM shows WHERE id = $1", [id]);
  if (show) await cacheShow(show);
  return show;
}

serve({
  "POST /bookings": book,
  "GET /bookings": findBooking,
  "PUT /shows": renameShow,
  "GET /shows": findShow,
});
