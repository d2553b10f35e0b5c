import t from "tap";
import { applicationFaults } from "./application-faults.ts";
import { parseTimeouts } from "./timeouts.ts";

const roles = { api: ["api-1", "api-2"], db: ["db"], ui: ["ui"] };
const faultsWithout = (...excluded: string[]) =>
  applicationFaults(
    { groups: [], roles, application: { excluded, unkillable: ["db"] } },
    { ...parseTimeouts(), callMs: 4500 },
  );

t.test("a data store is only restarted, and an excluded service is spared", async (t) => {
  const kills = faultsWithout("ui").filter(({ fault }) => fault === "kill");
  t.same(
    kills.map(Object).map(({ nodes, signal = "SIGKILL" }) => `${signal} ${nodes.role}`),
    ["SIGTERM api", "SIGTERM db", "SIGKILL api"],
  );
});

t.test("a delay outlasts `timeouts.call`, and needs two services", async (t) => {
  const isDelay = ({ fault }: { fault: string }) => fault === "delay-responses";
  t.has(faultsWithout("ui").find(isDelay), { for: "5s" });
  t.notOk(faultsWithout("ui", "db").some(isDelay));
});
