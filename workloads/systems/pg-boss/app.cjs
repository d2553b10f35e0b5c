const { setTimeout: sleep } = require("node:timers/promises");
const { PgBoss } = require("pg-boss");
const { logError, serve } = require("../npm/serve.cjs");

const boss = new PgBoss({
  connectionString: process.env.DATABASE_URL,
  useListenNotify: true,
  superviseIntervalSeconds: 2,
  monitorIntervalSeconds: 2,
  flowIntervalSeconds: 1,
}).on("error", logError);

async function api() {
  const db = boss.getDb();
  await db.executeSql("CREATE TABLE IF NOT EXISTS effects (ref text)");
  const job = (ref, step, dependsOn) => ({ ref: step, name: "work", data: { ref }, dependsOn });
  const count = "SELECT count(*)::int FROM effects WHERE ref = $1 GROUP BY ref";
  serve({
    add: (ref) => boss.send("work", { ref }),
    delay: (ref) => boss.send("work", { ref }, { startAfter: 1 }),
    flow: (ref) => boss.flow([job(ref, "a"), job(ref, "b"), job(ref, "c", ["a", "b"])]),
    result: async (ref) => (await db.executeSql(count, [ref])).rows[0]?.count,
  });
}

async function worker() {
  const polling = { pollingIntervalSeconds: 1, notifyPollingIntervalSeconds: 1 };
  const options = { transactional: true, batchSize: 10, localConcurrency: 2, ...polling };
  await boss.work("work", options, async (jobs, transaction) => {
    for (const { data } of jobs)
      await transaction.executeSql("INSERT INTO effects VALUES ($1)", [data.ref]);
    await sleep(30);
  });
  process.on("SIGTERM", () => boss.stop().then(() => process.exit(0)));
}

boss
  .start({ attempts: 100 })
  .then(() => boss.createQueue("work", { expireInSeconds: 5, retryLimit: 100, notify: true }))
  .then({ api, worker }[process.argv[2]]);
