const { setTimeout: sleep } = require("node:timers/promises");
const { makeWorkerUtils, run } = require("graphile-worker");
const { logError, serve } = require("../npm/serve.cjs");

async function api() {
  const utils = await makeWorkerUtils({});
  const query = (text, values) => utils.withPgClient((client) => client.query(text, values));
  await query("CREATE TABLE IF NOT EXISTS effects (ref text, step int, PRIMARY KEY (ref, step))");
  // An abandoned job stays locked for four hours, and retries back off exponentially. A test cannot wait that long.
  const hurry = `
    SELECT graphile_worker.force_unlock_workers(array_agg(locked_by)) FROM graphile_worker.jobs
    WHERE locked_at < now() - interval '8 s';
    SELECT graphile_worker.reschedule_jobs(array_agg(id), run_at := now()) FROM graphile_worker.jobs
    WHERE run_at > now() + interval '8 s'`;
  setInterval(() => query(hurry).catch(logError), 2000);
  const add = async (ref, step, spec) => (await utils.addJob("work", { ref, step }, spec)).id;
  const count = "SELECT count(*)::int FROM effects WHERE ref = $1 GROUP BY ref";
  serve({
    add: (ref) => add(ref, 1, { jobKey: ref }),
    delay: (ref) => add(ref, 1, { runAt: new Date(Date.now() + 500), queueName: ref.at(-1) }),
    flow: (ref) => add(ref, 3),
    result: async (ref) => (await query(count, [ref])).rows[0]?.count,
  });
}

async function work({ ref, step }, { query, addJob }) {
  await query("INSERT INTO effects VALUES ($1, $2) ON CONFLICT DO NOTHING", [ref, step]);
  if (step > 1) await addJob("work", { ref, step: step - 1 });
  await sleep(100);
}

async function worker() {
  if (process.env.WORKAROUND) process.on("unhandledRejection", logError);
  // Each error that the library reports is handled, so this process has no reason to exit.
  for (;;) {
    await run({ concurrency: 8, taskList: { work } })
      .then((runner) => runner.promise)
      .catch(logError);
    await sleep(1000);
  }
}

({ api, worker })[process.argv[2]]();
