import t from "tap";
import { parseTimeouts } from "../../../cluster/systems/timeouts.ts";
import { ofApplications } from "./of-applications.ts";
import { entriesFor } from "./situation.ts";

const roles = { api: ["api-1", "api-2"], db: ["db"], ui: ["ui"], queue: ["queue"] };
const faultsWithout = (...excluded: string[]) =>
  entriesFor(ofApplications, {
    groups: [],
    nodes: Object.values(roles).flat(),
    roles,
    application: { excluded, unkillable: ["db", "queue"], dependsOn: { queue: ["db"] } },
    timeouts: { ...parseTimeouts(), callMs: 4500 },
    hasFailover: false,
    allowsRestartAll: true,
    isPromised: () => true,
  });

t.test("a data store is only restarted, and an excluded service is spared", async (t) => {
  const kills = faultsWithout("ui", "queue").filter(
    ({ fault, situation }) => fault === "kill" && !situation,
  );
  t.same(
    kills.map(Object).map(({ nodes, signal = "SIGKILL" }) => `${signal} ${nodes.role}`),
    ["SIGTERM api", "SIGTERM db", "SIGKILL api"],
  );
});

t.test("no situation kills a data store that does not survive it", async (t) => {
  const situations = faultsWithout("ui").filter(({ situation }) => situation);
  t.same(
    situations.flatMap(({ situation = "" }) => (/^(all-)?start-/.test(situation) ? situation : [])),
    [
      ...["start-without-api", "start-without-db", "start-without-queue"],
      ...["start-queue-without-db", "all-start-at-once"],
    ],
  );
  for (const { nodes, signal } of situations.flatMap((one) => [one, ...(one.script ?? [])]))
    if (/"role":"(db|queue)"/.test(JSON.stringify(nodes) ?? "")) t.equal(signal, "SIGTERM");
});

t.test("a delay outlasts `timeouts.call`, and needs two services", async (t) => {
  const isDelay = ({ fault }: { fault: string }) => fault === "delay-responses";
  t.has(faultsWithout("ui").find(isDelay), { for: "5s" });
  t.notOk(faultsWithout("ui", "db", "queue").some(isDelay));
});

t.test("whenever a service is stopped on its own, its callers may exit", async (t) => {
  const stops = faultsWithout().filter(({ fault }) => fault.startsWith("kill"));
  t.same(new Set(stops.map((one) => one.outage)), new Set(["allowed"]));
});
