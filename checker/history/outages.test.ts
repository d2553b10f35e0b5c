import t from "tap";
import { clientNotReady } from "./lanes.ts";
import { Outages } from "./outages.ts";

t.test("a client that is still starting is not the system's outage", async (t) => {
  const request = { index: 0, time: 0, process: 0, type: "invoke", f: "write" } as const;
  const count = (error: string) =>
    new Outages(() => false).read([
      request,
      { ...request, index: 1, time: 1e9, type: "fail", error },
    ]).length;
  t.same([count("refused"), count(clientNotReady)], [1, 0]);
});

t.test("a shard's outage ends when another shard serves its key", async (t) => {
  const stuck = (key: string) => {
    const outages = new Outages(() => false);
    const responses = [
      { type: "ok", shard: "b" },
      { type: "fail" },
      { type: "ok", shard: "a", key },
    ] as const;
    for (const [time, response] of responses.entries()) {
      const request = { index: 0, time, process: 0, type: "invoke", f: "write", key: "k" } as const;
      outages.push(request);
      outages.push({ ...request, ...response });
    }
    return outages.unwrittenSince(1).map(({ shard }) => shard);
  };
  t.same([stuck("k"), stuck("other")], [[], ["b"]]);
});
