const { randomUUID } = require("node:crypto");
const { serve } = require("./serve.cjs");
const { bug, query, transaction, redis, cacheShow, publish } = require("./stores.cjs");
const { forUser, logIn, signUp } = require("./users.cjs");

const addToOutbox = (sql, message) => sql("INSERT INTO outbox (message) VALUES ($1)", [message]);

async function openCart(_id, _body, user) {
  return (await query("INSERT INTO carts (owner) VALUES ($1) RETURNING id", [user]))[0];
}

async function chooseSeats(id, { guest, seats }, user) {
  const [cart] = await query(
    "UPDATE carts SET guest = $3, seats = $4 WHERE id = $1 AND owner = $2 AND NOT closed RETURNING id",
    [id, user, guest, seats],
  );
  return cart;
}

async function checkOut(id, _body, user) {
  let cart;
  let job;
  await transaction(async (sql) => {
    // BUG: without the lock, both requests of a double click find the cart open.
    const lock = bug === "double-checkout" ? "" : "FOR UPDATE";
    [cart] = await sql(`SELECT * FROM carts WHERE id = $1 AND owner = $2 ${lock}`, [id, user]);
    if (!cart || cart.closed) return;
    const { guest, seats } = cart;
    job = { ref: `${guest}-${randomUUID().slice(0, 8)}`, guest, seats };
    await sql("UPDATE carts SET closed = true WHERE id = $1", [id]);
    await sql("INSERT INTO bookings VALUES ($1, $2, $3)", [job.ref, id, job.seats]);
    if (bug !== "publish-after-commit") await addToOutbox(sql, { job });
  });
  if (job) console.log(`booked ${job.ref}`);
  // BUG: a failure at this point leaves a booking without a job.
  if (job && bug === "publish-after-commit") await publish({ job });
  return cart && { id: cart.id };
}

async function findCart(id, _body, user) {
  const tickets = "SELECT count(*)::int FROM bookings JOIN tickets USING (ref) WHERE cart = $1";
  const [cart] = await query(
    `SELECT closed, seats, (${tickets}) AS tickets FROM carts WHERE id = $1 AND owner = $2`,
    [id, user],
  );
  return cart;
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
  return show && { title: show.title };
}

serve({
  "POST /users": signUp,
  "POST /login": logIn,
  "POST /carts": forUser(openCart),
  "POST /carts/seats": forUser(chooseSeats),
  "POST /carts/checkout": forUser(checkOut),
  "GET /carts": forUser(findCart),
  "PUT /shows": forUser(renameShow),
  "GET /shows": findShow,
});
