import t from "tap";
import { clientNotReady, Outages } from "./outages.ts";

t.test("a client that is still starting is not the system's outage", async (t) => {
  const request = { index: 0, time: 0, process: 0, type: "invoke", f: "write" } as const;
  const count = (error: string) =>
    new Outages(() => false).read([
      request,
      { ...request, index: 1, time: 1e9, type: "fail", error },
    ]).length;
  t.same([count("refused"), count(clientNotReady)], [1, 0]);
});
