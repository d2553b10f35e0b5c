import t from "tap";
import { judgeClientTraffic } from "./client-traffic-probe.ts";

const before = { traffic: { requests: 500, lost: 7 } };
const judge = (requests: number, lost: number) => {
  const during = { traffic: { requests: 500 + requests, lost: 7 + lost } };
  return judgeClientTraffic(["n1", "n2"], { before, during, after: during });
};

t.test("lost messages count only if the clients sent them", async (t) => {
  t.match(judge(40, 3), { effective: true, healed: true, missed: undefined });
  t.match(judge(40, 3)?.evidence(), "3 of the first 40 client requests");
  t.match(judge(40, 0), { effective: null, missed: undefined });
  t.match(judge(0, 0), { effective: null, missed: /^no client request/ });
  t.match(judge(2, 1), { effective: null, missed: /^no client request/ }, "our status requests");
});
