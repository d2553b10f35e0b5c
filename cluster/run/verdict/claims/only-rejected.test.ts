import t from "tap";
import { createRng } from "../../../interfaces/utilities/rng.ts";
import { onlyRejected } from "./only-rejected.ts";

/** One call per second, to two nodes in turn. The warm-up ends after 20. */
function reasons(isRejected: (second: number) => boolean, rules = {}, together = 1): string {
  const ops = [
    { process: "nemesis", f: "warm-up", time: 20e9 },
    { process: "nemesis", f: "lookups", value: { rules } },
    ...Array.from({ length: 300 }, (_, at) => ({
      ...{ index: at, f: "pay", node: `api-${1 + (at % 2)}`, time: at * 1e9, type: "ok" },
      ...(isRejected(at) && { type: "fail", rejected: true, error: "busy" }),
    })),
  ];
  const exchanges = ops
    .slice(2)
    .map((end, at) => ({ call: { intended: at - (at % together) }, end }));
  return onlyRejected(
    ops.slice(2) as never,
    { ops, timeline: { exchanges }, isWhole: true, topology: { application: {} } } as never,
  )
    .map(({ text }) => text)
    .join();
}

t.test("an operation that is no longer accepted does not pass", async (t) => {
  t.match(
    reasons((at) => at >= 285),
    /^the system rejected all 15 pay requests.*busy/,
  );
  t.match(
    reasons((at) => at > 200 && at % 2 === 1),
    /^api-2 rejected all 50/,
  );
  t.match(
    reasons((at) => at > 0),
    /all 299/,
  );
  t.match(
    reasons(() => true, { pay: {} }),
    /all 300/,
  );
});

t.test("a steady share of rejections passes", async (t) => {
  const rng = createRng(1);
  const shares = Array.from({ length: 96 }, (_, percent) =>
    reasons(() => rng.chance(percent, 100)),
  );
  t.equal(shares.join(""), "");
  t.equal(
    reasons(() => true),
    "",
  );
});

t.test("the rejections of one collision count once", async (t) => {
  t.equal(
    reasons((at) => at >= 288, {}, 4),
    "",
  );
  t.match(
    reasons((at) => at >= 200, {}, 4),
    /rejected all/,
  );
});
