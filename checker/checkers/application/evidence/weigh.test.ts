import t from "tap";
import { weigh } from "./weigh.ts";

const facts = {
  working: new Set(["post"]),
  cumulative: new Set<string>(),
  expiring: new Set<string>(),
  shown: new Set<number>(),
  reused: new Map(),
};

/** Each post is a journey of its own. The list shows only the first. */
function weighList(posts: number, isInferred: boolean) {
  const calls = Array.from({ length: posts }, (_, at) => ({
    invocation: { index: 2 * at, f: "post", value: { text: at }, journey: { id: at } },
    completion: { index: 2 * at + 1, type: "ok" },
  }));
  const parts = Object.fromEntries(calls.map(({ invocation }) => [invocation.index, "text"]));
  const lookup = { request: "GET /board", status: 200, holds: [0], parts };
  const object = { lookup, calls, others: [], rejected: [], rules: { post: { isInferred } } };
  const { wrong, doubts } = weigh(object as never, facts);
  return wrong ? "wrong" : doubts.map(({ code }) => code).join();
}

t.equal(weighList(12, true), "possibly-on-another-page");
t.equal(weighList(12, false), "wrong", "the user wrote this expectation");
t.equal(weighList(2, true), "wrong", "two journeys may have got the same id");
