const { setTimeout: sleep } = require("node:timers/promises");
const bullmq = require("bullmq");
const { logError, serve } = require("../npm/serve.cjs");

bullmq.setDefaultBackendFactory(bullmq.createPostgresBackend);
const connection = { connectionString: process.env.DATABASE_URL, migrate: true };

async function api() {
  const queue = new bullmq.Queue("work", { connection }).on("error", logError);
  const flows = new bullmq.FlowProducer({ connection }).on("error", logError);
  await Promise.all([queue.waitUntilReady(), flows.waitUntilReady()]);
  const options = (jobId) => ({ jobId, attempts: 100, backoff: 300 });
  const node = (id, children) => ({
    name: "count",
    queueName: "work",
    opts: options(id),
    children,
  });
  serve({
    add: async (ref) => (await queue.add("count", {}, options(ref))).id,
    delay: async (ref) => (await queue.add("count", {}, { ...options(ref), delay: 500 })).id,
    flow: async (ref) => (await flows.add(node(ref, [node(`${ref}-a`), node(`${ref}-b`)]))).job.id,
    result: async (ref) => (await queue.getJob(ref))?.returnvalue,
  });
}

async function count(job) {
  await sleep(30);
  return 1 + Object.keys(await job.getChildrenValues()).length;
}

async function worker() {
  const stalls = { lockDuration: 5000, stalledInterval: 3000, maxStalledCount: 100 };
  const running = new bullmq.Worker("work", count, { connection, concurrency: 10, ...stalls });
  running.on("error", logError);
  if (process.env.WORKAROUND) await running.waitUntilReady();
  process.on("SIGTERM", () => running.close().then(() => process.exit(0)));
}

({ api, worker })[process.argv[2]]();
