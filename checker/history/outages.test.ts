import t from "tap";
import type { Op } from "./history.ts";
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

t.test("an empty poll of a watch does not end an outage of reads", async (t) => {
  const outagesWith = (value: unknown[]) => {
    const steps = [
      { f: "get", type: "fail" },
      { f: "poll", type: "ok", value },
      { f: "get", type: "fail" },
    ];
    const ops = steps.flatMap((end) => [{ ...end, type: "invoke" }, end]);
    return new Outages(() => true).read(
      ops.map((op, index) => ({ ...op, index, time: index * 1e7, process: 0 }) as Op),
    ).length;
  };
  t.same([outagesWith([]), outagesWith([{ key: "k" }])], [1, 2]);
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

t.test("a request with `lateAfter` times out then, whenever its response comes", async (t) => {
  const line = (seconds: number, process: number, type: "invoke" | "ok" | "fail") =>
    ({ index: 0, time: seconds * 1e9, process, type, f: "write" }) as const;
  const failures = (from: number) =>
    [0, 1, 2].flatMap((at) => [line(from + at, 1, "invoke"), line(from + at + 1, 1, "fail")]);
  const secondsOf = (own: object, ...later: ReturnType<typeof line>[]) =>
    new Outages(() => false)
      .read([{ ...line(0, 0, "invoke"), ...own }, ...later].map((op, index) => ({ ...op, index })))
      .map(({ fromNs, toNs }) => [fromNs / 1e9, toNs / 1e9]);
  const duringOutage = [...failures(0), line(3, 0, "ok"), ...failures(3)];

  t.equal(secondsOf({}, ...duringOutage).length, 2);
  t.same(
    secondsOf({ lateAfter: 1e9 }, ...duringOutage),
    [[0, 6]],
    "a late response ends no outage",
  );
  t.same(
    secondsOf({ lateAfter: 1e9 }, line(20, 0, "ok")),
    [[0, 1]],
    "a long wait is no long outage",
  );
});
