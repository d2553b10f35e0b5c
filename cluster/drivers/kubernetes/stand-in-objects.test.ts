import t from "tap";
import { planStandIns } from "../../systems/kubernetes/stand-in-pods.ts";
import { standInObjects } from "./stand-in-objects.ts";

t.test("a stand-in fits into a ConfigMap, and has a Service for each name", async (t) => {
  const standIns = planStandIns({ pay: { hosts: ["billing"], routes: {} } }, []);
  const objects = await standInObjects({ standIns }, "node:26");

  t.same(
    objects.map(({ kind, metadata }) => `${kind} ${metadata.name}`),
    ["ConfigMap whitewater-stand-in-pay", "Deployment pay", "Service pay", "Service billing"],
  );
  t.same(Object.keys(objects[0]?.["binaryData"] ?? {}), ["stand-in.json", "stand-in.cjs"]);
  t.ok(JSON.stringify(objects[0]).length < 2 ** 20);
});
