const { existsSync, writeFileSync } = require("node:fs");
const { serve } = require("../npm/serve.cjs");

const [address, taskQueue] = ["temporal:7233", "work"];

function api() {
  const { Client, Connection, WorkflowNotFoundError } = require("@temporalio/client");
  const { workflow } = new Client({ connection: Connection.lazy({ address }) });
  const options = {
    taskQueue,
    workflowTaskTimeout: "3s",
    workflowIdReusePolicy: "REJECT_DUPLICATE",
  };
  const start = (name) => async (workflowId) =>
    (await workflow.start(name, { ...options, workflowId })).workflowId;
  const result = async (ref) => {
    try {
      const { status } = await workflow.getHandle(ref).describe();
      return status.name === "COMPLETED" ? await workflow.result(ref) : status.name;
    } catch (error) {
      if (!(error instanceof WorkflowNotFoundError)) throw error;
    }
  };
  serve({ add: start("add"), delay: start("delay"), flow: start("flow"), result });
}

async function worker() {
  const { bundleWorkflowCode, NativeConnection, Worker } = require("@temporalio/worker");
  // Bundling takes seconds, so a restart reuses the file.
  const codePath = "/tmp/bundle.js";
  if (!existsSync(codePath))
    writeFileSync(
      codePath,
      (await bundleWorkflowCode({ workflowsPath: "/app/workflows.js" })).code,
    );
  const own = await Worker.create({
    connection: await NativeConnection.connect({ address }),
    taskQueue,
    workflowBundle: { codePath },
    activities: { one: async () => 1 },
    stickyQueueScheduleToStartTimeout: "2s",
  });
  await own.run();
  process.exit(0);
}

({ api, worker })[process.argv[2]]();
