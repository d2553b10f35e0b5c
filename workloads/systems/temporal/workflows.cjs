const workflow = require("@temporalio/workflow");

const { one } = workflow.proxyActivities({
  startToCloseTimeout: "3s",
  retry: { maximumInterval: "2s" },
});

exports.add = () => one();
exports.delay = () => workflow.sleep(500).then(() => 1);
exports.child = (parent) =>
  workflow
    .getExternalWorkflowHandle(parent)
    .signal("add", 2)
    .then(() => 1);
// A signal that is lost or repeated changes the sum.
exports.flow = async () => {
  let sum = 0;
  workflow.setHandler(workflow.defineSignal("add"), (number) => {
    sum += number;
  });
  const args = [workflow.workflowInfo().workflowId];
  return (await workflow.executeChild("child", { args, workflowTaskTimeout: "3s" })) + sum;
};
